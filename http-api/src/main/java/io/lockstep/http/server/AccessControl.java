package io.lockstep.http.server;

import io.lockstep.http.auth.AccessCheck;
import io.lockstep.http.auth.BearerToken;
import io.lockstep.http.auth.Caller;
import io.lockstep.http.auth.LoginTokens;
import io.lockstep.http.auth.LongKeys;
import io.lockstep.http.auth.Permissions;
import io.lockstep.http.auth.RefusedRequests;
import io.lockstep.http.auth.TokenUsers;
import io.lockstep.http.auth.TokenVerifier;
import io.lockstep.http.request.AccessProblems;
import io.lockstep.http.request.AppliedResults;
import io.lockstep.http.request.HeaderNames;
import io.lockstep.http.request.IdempotencyKey;
import io.lockstep.http.request.KeyProblems;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.request.RequestOutcome;
import io.lockstep.http.request.Utf8;
import io.lockstep.http.tls.ClientIdentity;
import io.lockstep.kv.KnownRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.User;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the clients of requests, and answers those that {@link Permissions} refuses. All loops
 * share it.
 *
 * <p>The state machine checks each command again when it applies it, and each read is checked
 * against the state that it reads. So the check of a command here only keeps refused commands out
 * of the log. Before this node refuses a command, it confirms that its state is current, because a
 * new permission or level may not have arrived yet.
 */
public final class AccessControl {
  /** How long {@link #whenAllowedNow} may still accept a permission that was revoked. */
  private static final long REVOKED_MILLIS_MAX = 2_000;

  private final Coordinator coordinator;
  private final @Nullable TokenVerifier otherTokens;
  private final PasswordWorkers passwordWorkers;
  private final TokenUsers tokenUsers;
  private final Permissions permissions;
  private final RefusedRequests refused = new RefusedRequests();
  private final NodeQuotas quotas = new NodeQuotas();

  /**
   * Creates the access control of a node.
   *
   * @param otherTokens verifies tokens from an external issuer; null if there is none
   */
  public AccessControl(
      Coordinator coordinator,
      @Nullable TokenVerifier otherTokens,
      PasswordWorkers passwordWorkers) {
    this.coordinator = coordinator;
    this.otherTokens = otherTokens;
    this.permissions = new Permissions(coordinator);
    this.passwordWorkers = passwordWorkers;
    this.tokenUsers = new TokenUsers(new LoginTokens(coordinator));
  }

  Permissions permissions() {
    return permissions;
  }

  PasswordWorkers passwordWorkers() {
    return passwordWorkers;
  }

  /** The requests that were refused, or would be refused if permissions were enforced. */
  public RefusedRequests refused() {
    return refused;
  }

  public NodeQuotas quotas() {
    return quotas;
  }

  /** Identifies the client of a request, using the current state of this node. */
  Caller identify(Exchange exchange) {
    KvView view = coordinator.view();
    if (view.level() == Level.FIRST) {
      return Caller.ANONYMOUS;
    }
    if (exchange.serverContext().forAdministrator()) {
      return Caller.of(Principal.ADMINISTRATOR, "admin.sock");
    }
    String header = exchange.access().authorization();
    Caller owner = header == null ? null : tokenUsers.identify(view, header);
    if (owner != null) {
      return owner;
    }
    String bearer = header == null || otherTokens == null ? null : BearerToken.textOf(header);
    if (bearer != null && otherTokens != null) {
      return identify(otherTokens.verify(bearer));
    }
    return exchange.client() instanceof ClientIdentity.Known known && known.namesUser()
        ? Caller.of(known.toPrincipal(), "certificate")
        : Caller.ANONYMOUS;
  }

  private static Caller identify(TokenVerifier.@Nullable Verdict verdict) {
    return switch (verdict) {
      case null -> Caller.UNKNOWN;
      case TokenVerifier.Refused(String reason) -> Caller.refused(reason);
      case TokenVerifier.Verified(String user, long untilMillis) ->
          Principal.isValidName(user) && !user.equals(Principal.NODES)
              ? new Caller(new Principal(user, ""), "jwt", null, untilMillis)
              : Caller.refused("the token is valid, but " + notAUser(user));
    };
  }

  /** Counts an open wait or stream as a use of its token, so that a login token is extended. */
  void tokenIsInUse(Exchange exchange) {
    String header = exchange.access().authorization();
    if (header != null) {
      tokenUsers.identify(coordinator.view(), header);
    }
  }

  /**
   * Runs {@code then} when this node has the key to verify the client's token, or gives up. Returns
   * whether the request waits.
   */
  public boolean whenIssuerKeyIsRead(Exchange exchange, Runnable then) {
    return IssuerKeyWait.run(exchange, otherTokens, then);
  }

  /**
   * Runs {@code then} if the cluster has the level and the client has the permissions of {@code
   * check}. Before this node refuses the request, it confirms that its state is current.
   */
  void whenAllowed(Exchange exchange, AccessCheck check, Runnable then) {
    KvView present = coordinator.view();
    Need missing = permissions.missing(exchange.access()::caller, present, check);
    boolean isAllowed =
        !permissions.isEnforced(present, check)
            || missing == null && permissions.isKnown(exchange.access()::caller, present);
    // The log entry of a command names the client, so this node must identify the client first.
    boolean isNamed = !(check instanceof AccessCheck.ForCommand) || isIdentified(exchange);
    if (isAllowed && isNamed && levelRefusal(present.level(), check) == null) {
      admit(exchange, check, missing);
      then.run();
    } else {
      whenCurrent(exchange, check, then);
    }
  }

  /** The error if the request needs a level above {@code level}; null if it does not. */
  private static @Nullable Problem levelRefusal(int level, AccessCheck check) {
    if (level < check.level()) {
      return Problems.of(new LevelTooLow(check.level()), null);
    }
    Bytes key = LongKeys.refusedAt(level, check);
    return key == null ? null : KeyProblems.needsHigherLevel(key);
  }

  /**
   * Whether this node can be sure of the client's identity. If not, it must catch up first. A node
   * that has just started may not know any users yet.
   */
  private boolean isIdentified(Exchange exchange) {
    Caller caller = exchange.access().caller();
    boolean hasToken = exchange.access().authorization() != null;
    return caller.isAuthenticated()
        || !hasToken
        || !caller.hasUnknownToken() && coordinator.status().confirmedAtNanos() != RaftStatus.NEVER;
  }

  /**
   * As {@link #whenAllowed}, for a change that the state machine does not check again. If this
   * node's state may be older than {@link #REVOKED_MILLIS_MAX}, first confirms that it is current.
   */
  void whenAllowedNow(Exchange exchange, AccessCheck check, Runnable then) {
    if (coordinator.local().within(REVOKED_MILLIS_MAX)) {
      whenAllowed(exchange, check, then);
    } else {
      whenCurrent(exchange, check, then);
    }
  }

  /** Confirms that the state is current, and then checks the level and the permissions. */
  private void whenCurrent(Exchange exchange, AccessCheck check, Runnable then) {
    whenCurrent(
        exchange,
        () -> {
          Problem tooLow = levelRefusal(coordinator.view().level(), check);
          if (tooLow != null) {
            throw new ProblemException(tooLow);
          }
          exchange.access().identifyAgain();
          require(exchange, coordinator.view(), check);
          then.run();
        });
  }

  /** Runs {@code then} when this node has confirmed that its state is current. */
  void whenCurrent(Exchange exchange, Runnable then) {
    coordinator.read(
        exchange.deadlineNanos(0),
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal refusal) {
            if (refusal != null) {
              throw new ProblemException(Problems.of(refusal));
            }
            then.run();
          }
        });
  }

  /**
   * Responds with 401 if the client's token is not valid, and otherwise runs {@code then}. The
   * state machine reports a revoked token as a missing permission, and this node may not have
   * applied the revocation yet. So it first confirms that its state is current.
   */
  void unlessTokenIsRefused(Exchange exchange, Runnable then) {
    coordinator.read(
        exchange.deadlineNanos(0),
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal ignored) {
            KvView view = coordinator.view();
            if (permissions.tokenRefusal(exchange.access()::caller, view) != null) {
              throw new ProblemException(unauthenticated(exchange, view));
            }
            then.run();
          }
        });
  }

  /**
   * Throws if the permissions of {@code check} are enforced and the client lacks one of them in
   * {@code view}.
   */
  void require(Exchange exchange, KvView view, AccessCheck check) {
    verify(exchange, view, check);
    exchange.access().allowed(check);
  }

  /** As {@link #require}, but does not record that the request has passed the check. */
  private void verify(Exchange exchange, KvView view, AccessCheck check) {
    Need missing = permissions.missing(exchange.access()::caller, view, check);
    Problem refusal = refusal(exchange, view, check, missing);
    if (missing != null) {
      count(exchange, missing);
    }
    if (refusal != null) {
      throw new ProblemException(outcomeOfRetry(exchange, view, refusal));
    }
  }

  /**
   * As {@link #require}, for one part of a request. Returns false if a client with valid
   * credentials lacks the permission, so that the other parts can continue.
   */
  boolean admitsPart(Exchange exchange, KvView view, AccessCheck check) {
    Need missing = permissions.missing(exchange.access()::caller, view, check);
    if (missing != null
        && permissions.isEnforced(view, check)
        && exchange.access().caller().isAuthenticated()
        && permissions.tokenRefusal(exchange.access()::caller, view) == null) {
      count(exchange, missing);
      return false;
    }
    verify(exchange, view, check);
    return true;
  }

  /** Counts the request and returns false if the mode {@code enforce} would refuse it. */
  boolean observe(Exchange exchange, KvView view, AccessCheck check) {
    Need missing =
        view.access().mode() == AuthMode.OBSERVE
            ? permissions.missing(exchange.access()::caller, view, check)
            : null;
    if (missing != null) {
      count(exchange, missing);
    }
    return missing == null;
  }

  /** Returns {@code problem}. For a retry, adds the outcome of the first attempt to it. */
  private static Problem outcomeOfRetry(Exchange exchange, KvView view, Problem problem) {
    String header = exchange.header(HeaderNames.IDEMPOTENCY_KEY);
    KnownRequest first =
        header == null || exchange.access().caller().hasUnknownToken()
            ? null
            : view.request(exchange.access().user(), IdempotencyKey.parse(header));
    return first == null ? problem : problem.withOutcome(AppliedResults.outcomeOf(first.answer()));
  }

  /**
   * Lets a request continue.
   *
   * @param missing a permission that the client lacks, which the mode {@code observe} tolerates;
   *     null if it lacks none
   */
  private void admit(Exchange exchange, AccessCheck check, @Nullable Need missing) {
    if (missing != null) {
      count(exchange, missing);
    }
    exchange.access().allowed(check);
  }

  private void count(Exchange exchange, Need missing) {
    refused.add(
        new RefusedRequests.Kind(
            exchange.access().user(), exchange.address(), exchange.record().operation(), missing));
  }

  RecoveryStatus recovery() {
    return coordinator.recovery();
  }

  /** The current state of this node. */
  KvView view() {
    return coordinator.view();
  }

  /**
   * Whether the cluster ignores the idempotency key of a request. It stores no answers for a client
   * that may change nothing, because they would take the room of the answers of other users.
   */
  boolean ignoresKey(Exchange exchange, RequestKey key) {
    KvView view = coordinator.view();
    Authorization client = permissions.reader(exchange.access()::caller, view);
    return client != null
        && client.rights().isReadOnly()
        && view.request(key.scope(), key.text()) == null;
  }

  /** Whether permissions are enforced in the current state of this node. */
  public boolean isEnforced() {
    return coordinator.view().access().mode() == AuthMode.ENFORCE;
  }

  /** The error if {@code view} refuses the client at this moment; null if it does not. */
  @Nullable Problem refusal(Exchange exchange, KvView view, AccessCheck check) {
    return refusal(
        exchange, view, check, permissions.missing(exchange.access()::caller, view, check));
  }

  private @Nullable Problem refusal(
      Exchange exchange, KvView view, AccessCheck check, @Nullable Need missing) {
    if (!permissions.isEnforced(view, check)
        || missing == null && permissions.isKnown(exchange.access()::caller, view)) {
      return null;
    }
    exchange.access().refused(check, missing);
    return missing != null
            && exchange.access().caller().isAuthenticated()
            && permissions.tokenRefusal(exchange.access()::caller, view) == null
        ? AccessProblems.forbidden(check.reported(missing))
        : unauthenticated(exchange, view);
  }

  /** The error for a client without valid credentials. */
  Problem unauthenticated(Exchange exchange, KvView view) {
    String refusal = permissions.tokenRefusal(exchange.access()::caller, view);
    Problem problem =
        Problem.of(ProblemCode.UNAUTHENTICATED, refusal != null ? refusal : whyUnknown(exchange));
    // The token may have been valid at the first attempt, and this node does not know its user.
    boolean mayBeRetry = refusal != null && exchange.header(HeaderNames.IDEMPOTENCY_KEY) != null;
    return mayBeRetry ? problem.withOutcome(RequestOutcome.UNKNOWN) : problem;
  }

  private static String whyUnknown(Exchange exchange) {
    Caller caller = exchange.access().caller();
    if (!caller.isAuthenticated()
        && exchange.client() instanceof ClientIdentity.Known known
        && !known.namesUser()) {
      String reason =
          "the client certificate is valid, but its common name "
              + notAUser(known.name())
              + ". Use a certificate with another name, or send a token";
      // Clients of etcd's API get etcd's fixed error texts, so only the log can tell the cause.
      HttpLoop loop = exchange.loop();
      loop.log().client(exchange.address(), "was refused: " + reason, loop.sweptNanos());
      return reason;
    }
    return caller.isAuthenticated()
        ? "there is no user '" + caller.principal().user() + "': ask an administrator to create it"
        : "this request needs a user: send 'Authorization: Bearer TOKEN' or a client certificate";
  }

  private static String notAUser(String name) {
    return ("'%s' cannot be a user: a user's name has 1 to %s bytes, no spaces, control"
            + " characters, '/' or '?', and is not '%s'")
        .formatted(Utf8.printable(name), User.NAME_BYTES_MAX, Principal.NODES);
  }
}
