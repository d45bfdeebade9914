package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.FirstUserAdvice;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCause;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of one request. It is identified at the first use, so a request that needs no user
 * pays nothing for it. Owned by the loop of the exchange.
 */
public final class RequestIdentity implements Supplier<Caller> {
  private final Exchange exchange;
  private @Nullable Caller caller;
  private @Nullable String authorization;
  private boolean needsToken;
  private boolean keyIgnored;

  RequestIdentity(Exchange exchange) {
    this.exchange = exchange;
  }

  private AccessControl control() {
    return exchange.serverContext().requireAccess();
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
  @Override
  public Caller get() {
    Caller identified = caller;
    if (identified == null) {
      AccessControl control = exchange.serverContext().access();
      identified = control == null ? Caller.ANONYMOUS : control.authenticator().identify(exchange);
      caller = identified;
    }
    return identified;
  }

  /** The client; null if the request has not identified it yet. */
  @Nullable Caller identifiedCaller() {
    return caller;
  }

  /** The name of the client's user. */
  public String user() {
    return get().principal().user();
  }

  /** How the client was identified, in human-readable form. */
  public String credential() {
    return get().credential();
  }

  /** Identifies the client again, because this node may know more users by now. */
  public void identifyAgain() {
    caller = null;
  }

  /** As {@link #identifyAgain}, but only if this node has refused the client's token. */
  void identifyAgainIfRefused() {
    if (caller != null && caller.hasUnknownToken()) {
      identifyAgain();
    }
  }

  /**
   * Whether this node can be sure of the client's identity. If not, it must catch up first. A node
   * that has just started may not know any users yet.
   */
  boolean isCertain() {
    Caller client = get();
    boolean hasToken = authorization() != null;
    return client.isAuthenticated()
        || !hasToken
        || !client.hasUnknownToken() && control().isConfirmed();
  }

  /** Whether this client needs a permission for each request. */
  public boolean isEnforced(KvView view) {
    return Permissions.modeOf(this, view) == AuthMode.ENFORCE;
  }

  /**
   * Whether the client has valid credentials, or a token that gets it nothing but refusals. A web
   * page can send any token, so one that the node ignores does not count.
   */
  public boolean hasCredentials() {
    AccessControl control = exchange.serverContext().access();
    return control != null
        && (get().isAuthenticated() || get().hasUnknownToken() && isEnforced(control.view()));
  }

  /** See {@link Permissions#isKnown}. */
  boolean isKnown(KvView view) {
    return control().permissions().isKnown(this, view);
  }

  /** Whether the client has credentials, and they are still valid. */
  boolean hasValidCredentials(KvView view) {
    return get().isAuthenticated() && tokenRefusal(view) == null;
  }

  /** See {@link Permissions#tokenRefusal}. */
  @Nullable String tokenRefusal(KvView view) {
    return control().permissions().tokenRefusal(this, view);
  }

  /**
   * The client's permissions, whether or not they are enforced. This is no check: see {@link
   * RequestAccess}.
   */
  public Authorization permissions(KvView view) {
    return view.authorization(get().principal().text());
  }

  /**
   * Returns whether the client has a valid token of an existing user, and so needs no certificate.
   * If so, {@link StreamAccess} ends the request when the token or the user is no longer valid.
   */
  public boolean replacesCertificate() {
    AccessControl control = exchange.serverContext().access();
    needsToken = control != null && get().isAuthenticated() && isKnown(control.view());
    return needsToken;
  }

  /** Records that this call has passed the check of the certificate with its batch. */
  void admittedAs(RequestIdentity batch) {
    needsToken = batch.needsToken;
  }

  /** Whether {@link #replacesCertificate} has returned true. */
  boolean needsToken() {
    return needsToken;
  }

  /** Wraps a command of this client in the {@link Request} that goes into the log. */
  public Request request(@Nullable RequestKey key, Command command) {
    // Use the current user: the client may have been identified again since the key was read.
    RequestKey own = key == null ? null : new RequestKey(user(), key.text(), key.fingerprint());
    keyIgnored = own != null && ignores(own);
    // The state machine lets no client without credentials change users.
    boolean administers = command instanceof Command.ChangeAccess && isTrusted(control().view());
    Principal principal = administers ? Principal.ADMINISTRATOR : get().principal();
    return new Request(principal.text(), keyIgnored ? null : own, command);
  }

  /** See {@link Permissions#isTrusted}. */
  public boolean isTrusted(KvView view) {
    return Permissions.isTrusted(this, view);
  }

  /**
   * Whether the cluster ignores the idempotency key of a request. It stores no answers for a client
   * that may change nothing, because they would take the room of the answers of other users.
   */
  private boolean ignores(RequestKey key) {
    KvView view = control().view();
    Authorization client = control().permissions().reader(this, view);
    return client != null
        && client.rights().isReadOnly()
        && view.request(key.scope(), key.text()) == null;
  }

  /** Whether {@link #request} left out the idempotency key, so that no answer is stored. */
  public boolean isKeyIgnored() {
    return keyIgnored;
  }

  /** The threads that check and hash passwords, which all loops share. */
  public PasswordWorkers passwordWorkers() {
    return control().passwordWorkers();
  }

  /**
   * Responds with 401 if the client's token is not valid, and otherwise runs {@code then}. The
   * state machine reports a revoked token as a missing permission, and this node may not have
   * applied the revocation yet. So it first confirms that its state is current.
   */
  public void unlessTokenIsRefused(Runnable then) {
    Coordinator coordinator = control().coordinator();
    coordinator.read(
        exchange.deadlineNanos(0),
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal ignored) {
            KvView view = coordinator.view();
            if (tokenRefusal(view) != null) {
              throw new ProblemException(unauthenticated(view));
            }
            then.run();
          }
        });
  }

  /** The error for a client without valid credentials. */
  Problem unauthenticated(KvView view) {
    String refusal = tokenRefusal(view);
    if (refusal != null && get().isUnverified()) {
      return RecoveryProblem.credentialsUnchecked(refusal);
    }
    Problem problem =
        refusal != null
            ? Problem.of(ProblemCode.UNAUTHENTICATED, refusal)
            : Authenticator.whyUnknown(exchange, view);
    // The token may have been valid at the first attempt, and this node does not know its user.
    boolean mayBeRetry = refusal != null && exchange.header(HeaderNames.IDEMPOTENCY_KEY) != null;
    return mayBeRetry ? problem.withOutcome(RequestOutcome.UNKNOWN) : problem;
  }

  /** Says in a refusal that the cluster lacks the client's user, if that is the cause. */
  Problem explain(KvView view, AccessCheck check, Problem refusal) {
    FirstUserAdvice first = control().firstUserAdvice();
    String advice =
        check.isAlwaysEnforced() && !get().isAuthenticated()
            ? first.toManageUsers(view, get())
            : first.of(view, get(), exchange.isSecure());
    if (advice != null) {
      // Without the field needs, which command lines show in place of the detail.
      return Problem.of(refusal.code(), advice).withCause(ProblemCause.NO_USERS);
    }
    boolean lacksUser = refusal.code() == ProblemCode.FORBIDDEN && !isKnown(view);
    return lacksUser ? refusal.explainedBy(Authenticator.whyUnknown(exchange, view)) : refusal;
  }

  /** The subject of the client's certificate; null unless it has a valid one. */
  public @Nullable String certificateSubject() {
    return exchange.client() instanceof ClientIdentity.Known
        ? exchange.socket().peerSubject()
        : null;
  }
}
