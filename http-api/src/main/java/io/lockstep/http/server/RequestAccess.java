package io.lockstep.http.server;

import io.lockstep.http.auth.AccessCheck;
import io.lockstep.http.auth.BearerToken;
import io.lockstep.http.auth.Caller;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.RequestOutcome;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.AccessTable;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.Invariant;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client of one request, and the permissions that it needs while the request is open. Owned by
 * the loop of the exchange.
 */
public final class RequestAccess {
  private final Exchange exchange;
  private final @Nullable AccessControl control;
  private final List<AccessCheck> checks = new ArrayList<>(1);

  /** The checks of the open parts of a stream; null until there is one. */
  private @Nullable WatchChecks parts;

  private @Nullable Caller caller;
  private @Nullable RequestQuota quota;
  private @Nullable String login;
  private @Nullable String authorization;
  private @Nullable Need lacking;
  private boolean needsToken;
  private boolean allowed;
  private boolean keyIgnored;
  private boolean revoked;
  private boolean partRefused;

  /** The response, once it has begun as a stream. */
  private @Nullable ResponseStream stream;

  /** The users and roles with which {@link #recheck} last passed all checks; null for none. */
  private @Nullable AccessTable checkedWith;

  /**
   * Creates the access state of one request.
   *
   * @param control null while the node is starting and serves no data yet
   */
  RequestAccess(Exchange exchange, @Nullable AccessControl control) {
    this.exchange = exchange;
    this.control = control;
  }

  private AccessControl control() {
    return Invariant.present(control, "a node that serves data has access control");
  }

  /** The share of this request in the quota of its user. */
  public RequestQuota quota() {
    if (quota == null) {
      quota = new RequestQuota(exchange, control());
    }
    return quota;
  }

  /** See {@link RequestQuota#countUpload}. A node that is starting has no quotas. */
  void countUpload() {
    if (control != null) {
      quota().countUpload();
    }
  }

  /** Called when the response is complete, or the client has disconnected. */
  void ended() {
    if (quota != null) {
      quota.requestEnded();
    }
  }

  /** The value of the header {@code Authorization}, or its replacement; null if there is none. */
  public @Nullable String authorization() {
    return authorization == null ? exchange.header(HttpHeaders.AUTHORIZATION) : authorization;
  }

  /** Replaces the header {@code Authorization}, for a protocol that sends its token elsewhere. */
  public void useToken(String token) {
    authorization = BearerToken.textOf(token) == null ? "Bearer " + token : token;
  }

  /** The client, identified by its token or its certificate. */
  Caller caller() {
    Caller identified = caller;
    if (identified == null) {
      identified = control == null ? Caller.ANONYMOUS : control.identify(exchange);
      caller = identified;
    }
    return identified;
  }

  /** The client; null if no step of the request has identified it yet. */
  @Nullable Caller identifiedCaller() {
    return caller;
  }

  /** The name of the client's user. */
  public String user() {
    return caller().principal().user();
  }

  /** Identifies the client again, because this node may know more users by now. */
  public void identifyAgain() {
    caller = null;
  }

  /** Wraps a command of this client in the {@link Request} that goes into the log. */
  public Request request(@Nullable RequestKey key, Command command) {
    // Use the current user: the client may have been identified again since the key was read.
    RequestKey own = key == null ? null : new RequestKey(user(), key.text(), key.fingerprint());
    keyIgnored = own != null && control().ignoresKey(exchange, own);
    return new Request(caller().principal().text(), keyIgnored ? null : own, command);
  }

  /** Whether {@link #request} left out the idempotency key, so that no answer is stored. */
  public boolean isKeyIgnored() {
    return keyIgnored;
  }

  /** Runs {@code then} if the client may submit {@code command}. May run it asynchronously. */
  public void whenAllowed(Command command, Runnable then) {
    quota()
        .admit(
            command,
            () -> control().whenAllowed(exchange, new AccessCheck.ForCommand(command), then));
  }

  /** Runs {@code then} if the client has the permission {@code need}. May run it asynchronously. */
  public void whenAllowed(Need need, Runnable then) {
    quota().countOpen();
    control().whenAllowed(exchange, new AccessCheck.ForNeed(need), then);
  }

  /** Runs {@code then} if the client may poll a ticket for {@code locks}. May run it later. */
  public void whenAllowedToPoll(List<LockName> locks, Runnable then) {
    AccessCheck check = new AccessCheck.ForTicket(locks);
    if (checks.contains(check)) {
      then.run(); // The request has passed this check, and recheck repeats it.
    } else {
      control().whenAllowed(exchange, check, then);
    }
  }

  /**
   * As {@link #whenAllowed(Need, Runnable)}, for a change that is not checked again when it is
   * applied, because it is not a state machine command.
   */
  public void whenAllowedNow(Need need, Runnable then) {
    quota().countOpen();
    control().whenAllowedNow(exchange, new AccessCheck.ForNeed(need), then);
  }

  /** See {@link AccessControl#unlessTokenIsRefused}. */
  public void unlessTokenIsRefused(Runnable then) {
    control().unlessTokenIsRefused(exchange, then);
  }

  /** Throws if {@code view} does not give the client the permission for {@code need}. */
  public void require(KvView view, Need need) {
    control().require(exchange, view, new AccessCheck.ForNeed(need));
  }

  /**
   * Records permissions that other code enforces, for the audit log and the mode {@code observe}.
   * Returns false if that mode has counted the request as refused.
   */
  public boolean observe(KvView view, AccessCheck check) {
    if (!exchange.isRead()) {
      checks.add(check);
    }
    return control().observe(exchange, view, check);
  }

  /** See {@link AccessControl#admitsPart}. {@code need} must be the permission to read keys. */
  public boolean admitsPart(KvView view, Need need) {
    AccessCheck check = new AccessCheck.ForNeed(need);
    boolean admitted = control().admitsPart(exchange, view, check);
    if (admitted) {
      allowed = true;
      parts = parts == null ? new WatchChecks(this::recheckLater) : parts;
      parts.add(check);
      if (view.access() != checkedWith) {
        parts.setReadable(null);
      }
    } else {
      lacking = need;
      partRefused = true;
    }
    return admitted;
  }

  private void recheckLater(Runnable before) {
    exchange.later(
        () -> {
          before.run();
          recheck();
        });
  }

  /**
   * Declares that the next writes have the data of the part that was admitted with {@code need}.
   */
  public void sendsPart(Need need) {
    Invariant.present(parts, "a part is admitted before it sends")
        .setSending(new AccessCheck.ForNeed(need));
  }

  /** Whether {@link #admitsPart} has returned false. */
  boolean isPartRefused() {
    return partRefused;
  }

  /** Whether {@link #require} would throw. */
  public boolean isRefused(KvView view, Need need) {
    return control().permissions().isRefused(this::caller, view, new AccessCheck.ForNeed(need));
  }

  /** Records for the audit log that the client tries to log in with a password. */
  public void login(String asUser) {
    login = asUser;
  }

  /** The threads that check and hash passwords, which all loops share. */
  public PasswordWorkers passwordWorkers() {
    return control().passwordWorkers();
  }

  /** The user name of a login attempt; null for all other requests. */
  @Nullable String loginUser() {
    return login;
  }

  /** How the client was identified, in human-readable form. */
  public String credential() {
    return caller().credential();
  }

  /**
   * Returns whether the client has a valid token of an existing user, and so needs no certificate.
   * If so, {@link #recheck} ends the request when the token or the user is no longer valid.
   */
  public boolean replacesCertificate() {
    needsToken =
        control != null
            && caller().isAuthenticated()
            && control.permissions().isKnown(this::caller, control.view());
    return needsToken;
  }

  /** Whether permissions are enforced. */
  public boolean isEnforced() {
    return control != null && control.isEnforced();
  }

  /** Whether the client has the permission {@code need}, whether or not it is enforced. */
  public boolean allows(KvView view, Need need) {
    return view.authorization(caller().principal().text()).allows(need);
  }

  /** All permissions of the client, whether or not they are enforced. */
  public Rights rights(KvView view) {
    return view.authorization(caller().principal().text()).rights();
  }

  /**
   * Throws if permissions are enforced and the client is unknown. For requests that show a client
   * only its own data.
   */
  public void requireKnown(KvView view) {
    control().require(exchange, view, new AccessCheck.ForAnyUser());
  }

  /**
   * Returns the client's permissions, for filtering a response. Returns null if permissions are not
   * enforced, so that the client may see everything.
   */
  public @Nullable Authorization reader(KvView view) {
    return control().permissions().reader(this::caller, view);
  }

  /** Records that the client has the permissions of {@code check} at the moment. */
  void allowed(AccessCheck check) {
    allowed = true;
    checks.add(check);
  }

  /** Undoes one successful {@link #admitsPart}, because that part of a stream has ended. */
  public void noLongerNeeds(Need need) {
    if (parts != null) {
      parts.remove(new AccessCheck.ForNeed(need));
    }
  }

  /** Undoes one successful check of {@code command}, because the stream has sent its result. */
  public void noLongerNeeds(Command command) {
    checks.remove(new AccessCheck.ForCommand(command));
  }

  /**
   * Records for the audit log that {@code check} ends the request.
   *
   * @param missing null if the client lacks no permission, but is not known
   */
  void refused(AccessCheck check, @Nullable Need missing) {
    lacking = missing;
    if (!checks.contains(check) && (parts == null || !parts.all().contains(check))) {
      checks.add(check);
    }
  }

  /** The checks that the request has passed or failed so far. */
  List<AccessCheck> checks() {
    return parts == null ? checks : Stream.concat(checks.stream(), parts.all().stream()).toList();
  }

  /** The permission for which the request was refused; null for none. */
  @Nullable Need lacking() {
    return lacking;
  }

  /** Records that every client may make this request. */
  public void allowAlways() {
    allowed = true;
  }

  /**
   * Throws if permissions are enforced and a successful response is about to be sent without a
   * permission check. This keeps such a bug from leaking data.
   */
  void requireChecked(int status) {
    boolean success = status / 100 == 2;
    Invariant.check(
        !success || allowed || !isEnforced(), "permissions are checked before a response");
  }

  /** See {@link AccessControl#tokenIsInUse}. */
  void tokenIsInUse() {
    if (control != null && (stream != null || exchange.isWaiting())) {
      control.tokenIsInUse(exchange);
    }
  }

  /** Records that the response has begun as a stream. */
  void streamsTo(ResponseStream begun) {
    stream = begun;
  }

  /**
   * Ends a waiting or streaming request, and returns false, if the client has lost its token or a
   * required permission. Other requests continue, because they get their result soon.
   *
   * <p>Call this after reading the state and before sending it. The check then sees each revocation
   * that the log has before that state.
   */
  public boolean recheck() {
    if (control == null || exchange.isOver() || stream == null && !exchange.isWaiting()) {
      return true;
    }
    Problem refusal = revoked ? null : refusal(control.view());
    if (refusal != null) {
      revoked = true;
      if (stream != null) {
        stream.deny(refusal);
      } else {
        // The wait may have succeeded at the same moment.
        Problem problem = exchange.isRead() ? refusal : refusal.withOutcome(RequestOutcome.UNKNOWN);
        exchange.cancel(() -> exchange.problem(problem));
      }
    }
    return !revoked;
  }

  /** The error if {@code view} refuses the client; null if it does not. */
  private @Nullable Problem refusal(KvView view) {
    if (view.access().mode() != AuthMode.ENFORCE && !needsToken) {
      return null;
    }
    if (view.access() == checkedWith
        && control().permissions().tokenRefusal(this::caller, view) == null) {
      return partRefusal(view);
    }
    if (caller != null && !caller.isAuthenticated()) {
      identifyAgain();
    }
    if (needsToken && !control().permissions().isKnown(this::caller, view)) {
      return control().unauthenticated(exchange, view);
    }
    boolean needsLease = false;
    for (AccessCheck check : checks) {
      Problem refusal = control().refusal(exchange, view, check);
      if (refusal != null) {
        return refusal;
      }
      needsLease |= check instanceof AccessCheck.ForNeed(Need.OnLease _);
    }
    if (parts != null) {
      boolean isEnforced = view.access().mode() == AuthMode.ENFORCE;
      parts.setReadable(isEnforced ? rights(view).allowedRanges(ObjectKind.KEY, Verb.READ) : null);
    }
    // The right to watch a lease also depends on the lease, so the next call must check it again.
    checkedWith = needsLease ? null : view.access();
    return partRefusal(view);
  }

  private @Nullable Problem partRefusal(KvView view) {
    return parts == null ? null : parts.refusal(check -> control().refusal(exchange, view, check));
  }
}
