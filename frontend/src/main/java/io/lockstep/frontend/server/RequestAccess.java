package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.frontend.auth.RefusedRequests;
import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.AppliedResults;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.IdempotencyKey;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.kv.KnownRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of one request. Most routes leave this to {@code Mutations} or {@code
 * Reads}: see "Ask for permission" in docs/architecture.md. Owned by the loop of the exchange.
 *
 * <p>The state machine checks each command again when it applies it, and each read is checked
 * against the state that it reads. So the check of a command here only keeps refused commands out
 * of the log. Before this node refuses a command, it confirms that its state is current, because a
 * new permission or level may not have arrived yet.
 */
public final class RequestAccess {
  /** How long {@link #whenAllowedNow} may still accept a permission that was revoked. */
  private static final long REVOKED_MILLIS_MAX = 2_000;

  private final Exchange exchange;
  private final RequestIdentity client;
  private final List<AccessCheck> checks = new ArrayList<>(1);
  private boolean allowed;
  private boolean isRoutine;

  RequestAccess(Exchange exchange, RequestIdentity client) {
    this.exchange = exchange;
    this.client = client;
  }

  private AccessControl control() {
    return exchange.serverContext().requireAccess();
  }

  /** As {@link #whenAllowed(AccessCheck, Runnable)}, for a single permission. */
  public void whenAllowed(Need need, Runnable then) {
    whenAllowed(new AccessCheck.ForNeed(need), then);
  }

  /**
   * Counts the request against the quota of its user. Then runs {@code then}, perhaps later, if the
   * cluster has the level and the client has the permissions of {@code check}.
   */
  public void whenAllowed(AccessCheck check, Runnable then) {
    switch (check) {
      case AccessCheck.ForCommand(Command command, _) ->
          exchange.quota().admit(command, () -> check(check, then));
      case AccessCheck.ForNeed _,
          AccessCheck.ForAnyName _,
          AccessCheck.ForAnyUser _,
          AccessCheck.ForUndo _ -> {
        exchange.quota().countOpen();
        check(check, then);
      }
      // The request has passed this check, and StreamAccess repeats it.
      case AccessCheck.ForTicket _ when checks.contains(check) -> then.run();
      // The check of the lock in the path has counted the request.
      case AccessCheck.ForTicket _ -> check(check, then);
    }
  }

  /**
   * As {@link #whenAllowed}, for a change that is no command, so that the state machine does not
   * check it again. If this node's state may be older than {@link #REVOKED_MILLIS_MAX}, first
   * confirms that it is current.
   */
  public void whenAllowedNow(Need need, Runnable then) {
    exchange.quota().countOpen();
    AccessCheck check = new AccessCheck.ForNeed(need);
    if (control().coordinator().local().within(REVOKED_MILLIS_MAX)) {
      check(check, then);
    } else {
      checkWhenCurrent(check, then);
    }
  }

  /**
   * Throws if the permissions of {@code check} are enforced, and the client is unknown or lacks one
   * of them in {@code view}.
   */
  public void require(KvView view, AccessCheck check) {
    verify(view, check);
    passed(check);
  }

  /**
   * Returns the client's permissions, for filtering a response. Returns null if permissions are not
   * enforced, so that the client may see everything.
   */
  public @Nullable Authorization reader(KvView view) {
    return control().permissions().reader(client, view);
  }

  /** Declares that ordinary clients make this request, so the plain port follows the mode. */
  public void treatAsRoutine() {
    isRoutine = true;
  }

  /** Records that every client may make this request. */
  public void allowAlways() {
    allowed = true;
  }

  private void check(AccessCheck check, Runnable then) {
    KvView present = control().view();
    Need missing = missing(present, check);
    boolean isAllowed = isAllowed(present, check, missing);
    // The log entry of a command names the client, so this node must identify the client first.
    boolean isNamed = !(check instanceof AccessCheck.ForCommand) || client.isCertain();
    // Outside the mode enforce, the state machine would not notice that the token is revoked.
    boolean needsCurrentState =
        guardedAtPlainPort(check) != null
            && !control().coordinator().local().within(REVOKED_MILLIS_MAX);
    if (isAllowed
        && isNamed
        && !needsCurrentState
        && levelRefusal(present.level(), check) == null) {
      if (missing != null) {
        count(missing); // The mode observe tolerates it.
      }
      passed(check);
      then.run();
    } else {
      checkWhenCurrent(check, then);
    }
  }

  /** Confirms that the state is current, and then checks the level and the permissions. */
  private void checkWhenCurrent(AccessCheck check, Runnable then) {
    control()
        .whenCurrent(
            exchange,
            () -> {
              Problem tooLow = levelRefusal(control().view().level(), check);
              if (tooLow != null) {
                throw new ProblemException(tooLow);
              }
              client.identifyAgain();
              require(control().view(), check);
              then.run();
            });
  }

  /** The error if the request needs a level above {@code level}; null if it does not. */
  private static @Nullable Problem levelRefusal(int level, AccessCheck check) {
    return check instanceof AccessCheck.ForCommand(_, CommandTraits traits)
            && level < traits.level()
        ? Problems.of(new LevelTooLow(traits.level()), null)
        : null;
  }

  /** As {@link #require}, but does not record that the request has passed the check. */
  private void verify(KvView view, AccessCheck check) {
    Need missing = missing(view, check);
    Problem refusal = refusal(view, check, missing);
    if (missing != null) {
      count(missing);
    }
    if (refusal != null) {
      throw new ProblemException(outcomeOfRetry(view, refusal));
    }
  }

  /**
   * As {@link #require}, for one of several watches, whose checks {@link StreamAccess} keeps. If a
   * client with valid credentials lacks the permission, returns false, so that its other watches
   * can continue.
   */
  boolean admits(KvView view, AccessCheck check) {
    Need missing = missing(view, check);
    if (missing != null
        && control().permissions().isEnforced(client, view, check)
        && client.hasValidCredentials(view)) {
      count(missing);
      return false;
    }
    verify(view, check);
    allowed = true;
    return true;
  }

  /** The error if {@code view} refuses the client at this moment; null if it does not. */
  @Nullable Problem refusal(KvView view, AccessCheck check) {
    return refusal(view, check, missing(view, check));
  }

  private @Nullable Problem refusal(KvView view, AccessCheck check, @Nullable Need missing) {
    if (isAllowed(view, check, missing)) {
      return null;
    }
    exchange.auditRecord().refused(missing);
    if (!checks.contains(check) && !exchange.watchChecks().contains(check)) {
      checks.add(check);
    }
    return client.explain(
        view,
        check,
        missing != null && client.hasValidCredentials(view)
            ? AccessProblems.forbidden(check.reported(missing))
            : client.unauthenticated(view));
  }

  /** See {@link Permissions#missing}. */
  @Nullable Need missing(KvView view, AccessCheck check) {
    Need guarded = guardedAtPlainPort(check);
    if (guarded != null) {
      return client.get().isAuthenticated() ? check.missing(client.permissions(view)) : guarded;
    }
    return control().permissions().missing(client, view, check);
  }

  /** The permission for which the plain port demands a token in every mode; null for none. */
  private @Nullable Need guardedAtPlainPort(AccessCheck check) {
    if (!exchange.serverContext().isPlainPort() || isRoutine) {
      return null;
    }
    List<Need> guarded = new ArrayList<>(0);
    check.forEachNeed(need -> {
      if (administers(need)) {
        guarded.add(need);
      }
    });
    return guarded.isEmpty() ? null : guarded.getFirst();
  }

  /** Whether this request needs a token in every mode, because it has come without TLS. */
  boolean isGuardedAtPlainPort() {
    return exchange.serverContext().isPlainPort()
        && checks.stream().anyMatch(check -> guardedAtPlainPort(check) != null);
  }

  private static boolean administers(Need need) {
    return need instanceof Need.OnRange(ObjectKind on, Verb verb, _)
        && (on == ObjectKind.USER
            || on == ObjectKind.BACKUP
            || on == ObjectKind.CLUSTER && verb != Verb.READ);
  }

  private boolean isAllowed(KvView view, AccessCheck check, @Nullable Need missing) {
    return !control().permissions().isEnforced(client, view, check)
            && guardedAtPlainPort(check) == null
        || missing == null && client.isKnown(view);
  }

  /** Returns {@code problem}. For a retry, adds the outcome of the first attempt to it. */
  private Problem outcomeOfRetry(KvView view, Problem problem) {
    String header = exchange.header(HeaderNames.IDEMPOTENCY_KEY);
    KnownRequest first =
        header == null || client.get().hasUnknownToken()
            ? null
            : view.request(client.user(), IdempotencyKey.parse(header));
    return first == null ? problem : problem.withOutcome(AppliedResults.outcomeOf(first.answer()));
  }

  /** Adds this request to the node's {@link RefusedRequests}. */
  void count(Need missing) {
    RefusedRequests.Kind kind =
        new RefusedRequests.Kind(
            client.user(), exchange.address(), exchange.record().operation(), missing);
    control().refused().add(kind);
  }

  private void passed(AccessCheck check) {
    allowed = true;
    checks.add(check);
  }

  /**
   * The checks that the request has passed or failed so far, without those of a stream's watches.
   * {@link AuditRecord} adds to this list, and {@link StreamAccess} removes from it.
   */
  List<AccessCheck> checks() {
    return checks;
  }

  /**
   * Throws if permissions are enforced and a successful response is about to be sent without a
   * permission check. This keeps such a bug from leaking data.
   */
  void requireChecked(int status) {
    boolean success = status / 100 == 2;
    Invariant.check(
        !success
            || allowed
            || !exchange.serverContext().enforcesPermissions()
            || !client.isEnforced(control().view()),
        "permissions are checked before a response");
  }

  /** The last command that has passed its check; null for none. */
  @Nullable Command lastCommand() {
    for (AccessCheck check : checks().reversed()) {
      if (check instanceof AccessCheck.ForCommand(Command command, _)) {
        return command;
      }
    }
    return null;
  }
}
