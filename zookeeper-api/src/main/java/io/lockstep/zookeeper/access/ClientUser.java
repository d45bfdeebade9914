package io.lockstep.zookeeper.access;

import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.Login;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.User;
import io.lockstep.kv.tree.Session;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The user of one connection: that of its login, or else of its certificate. Owned by the loop. */
public final class ClientUser {

  final PortAccess port;
  final String address;
  private final @Nullable ClientIdentity certificate;
  private final boolean isLocal;
  private Caller caller;
  private boolean isLoggedIn;
  private boolean isGuest;
  private boolean hasBegunRequests;

  /**
   * Identifies a new connection.
   *
   * @param certificate null if the port has no TLS
   * @param isLocal whether root or the node's user has connected to a loopback port without TLS
   */
  public ClientUser(
      PortAccess port, String address, @Nullable ClientIdentity certificate, boolean isLocal) {
    this.port = port;
    this.address = address;
    this.certificate = certificate;
    this.isLocal = isLocal;
    this.caller =
        certificate instanceof ClientIdentity.Known known && known.namesUser()
            ? Caller.of(known.toPrincipal(), "certificate")
            : Caller.ANONYMOUS;
  }

  public Caller caller() {
    return isLocal && !isLoggedIn ? Caller.LOOPBACK : caller;
  }

  /** The mode that applies to this client: off, observe or enforce. */
  public AuthMode mode(KvView view) {
    return Permissions.modeOf(this::caller, view);
  }

  /** Why a cluster without users refuses this client, with the remedy; null if it does not. */
  public @Nullable String firstUserAdvice(KvView view) {
    return port.control.firstUserAdvice().of(view, caller(), certificate != null);
  }

  public String name() {
    return caller.principal().user();
  }

  /**
   * Why the client may not stay connected; null if it may. A client can log in only after it has a
   * session, so it needs no credentials before its first other request.
   */
  public @Nullable String refusal(KvView view) {
    boolean mayStillLogIn = !hasBegunRequests && view.access().userCount() > 0;
    return mayStillLogIn && lacksCredentials(view) ? null : refusalOfRequests(view);
  }

  /** Records a request that is no login. Returns whether it is the first. */
  public boolean beginRequests() {
    boolean isFirst = !hasBegunRequests;
    hasBegunRequests = true;
    return isFirst;
  }

  /** Why the client gets no answers; null if it gets them. */
  public @Nullable String refusalOfRequests(KvView view) {
    if (certificate != null
        && port.control.removedMembers().check(certificate)
            instanceof ClientIdentity.Refused(String reason)) {
      return reason;
    }
    if (isLoggedIn) {
      return isKnown(view)
          ? null
          : "its login as '"
              + name()
              + "' has ended: the auth token has expired or is revoked, the password has changed,"
              + " or the user is deleted";
    }
    return lacksCredentials(view)
        ? "it has sent no certificate. Create one: lockstep certs user NAME --ca CA --out DIR."
            + " Or log in first, or set --zookeeper-client-auth want"
        : null;
  }

  /** As in the HTTP API, a user or enforced permissions replace a certificate. */
  private boolean lacksCredentials(KvView view) {
    return certificate instanceof ClientIdentity.Anonymous
        && !isLoggedIn
        && !isEnforced(view)
        && port.rules().clientAuth() == PortRules.ClientAuth.NEED;
  }

  /** Runs a check within the limits on logins. Calls {@code then} on any thread. */
  public void checkProof(
      String account,
      Supplier<Login.Proof> proof,
      long deadlineNanos,
      Consumer<Login.Verdict> then) {
    port.control
        .passwordWorkers()
        .check(Login.withProof(new Login.Origin(account, address), proof, deadlineNanos, then));
  }

  /** Checks the text {@code user:secret} in a current state. Calls {@code then} on any thread. */
  public void check(
      KvView view, String text, long deadlineNanos, Consumer<DigestLogins.Verdict> then) {
    port.logins.check(view, text, address, deadlineNanos, then);
  }

  /**
   * Acts for a user from now on. A client sends all its credentials again after a reconnect, in any
   * order, so a token never replaces a newer one of the same user.
   */
  public void logIn(KvView view, Caller proved) {
    User user = view.access().user(proved.principal().user());
    List<String> tokens =
        user == null ? List.of() : user.tokens().stream().map(AccessToken::id).toList();
    int position = tokens.indexOf(proved.principal().token());
    if (position < 0 || position > tokens.indexOf(caller.principal().token())) {
      caller = proved;
    }
    isLoggedIn = true;
  }

  /**
   * Whether a wrong secret for {@code user} fails the connection. It does not if the client has
   * other credentials, because a client keeps sending a token that it has replaced.
   */
  public boolean failsWithWrongSecret(KvView view, String user, long session) {
    String owner = ownerOf(view, session);
    boolean ownsSession =
        Principal.parse(owner).user().equals(user) && view.authorization(owner).isKnown();
    return isEnforced(view) && !ownsSession && !(caller.isAuthenticated() && isKnown(view));
  }

  /** Whether a session belongs to the credentials of this connection. */
  public boolean owns(KvView view, long session) {
    return ownerOf(view, session).equals(caller().principal().text());
  }

  /**
   * Whether the client may open or resume a session. Counts it as a guest if the owner of that
   * session has no permission on the tree.
   *
   * @param session 0 for a new one
   */
  public boolean enter(KvView view, long session) {
    if (!needsPlaceOfGuest(view, session)) {
      return true;
    }
    isGuest = port.guests.enter(address);
    return isGuest;
  }

  /** Frees the place of a guest whose session now has an owner with a permission. */
  public void ownerMayHaveChanged(KvView view, long session) {
    if (isGuest && !needsPlaceOfGuest(view, session)) {
      leave();
    }
  }

  public boolean isGuest() {
    return isGuest;
  }

  /** Frees the place of a guest. Call it when the session has ended, not just the connection. */
  public void leave() {
    if (isGuest) {
      isGuest = false;
      port.guests.leave(address);
    }
  }

  private boolean needsPlaceOfGuest(KvView view, long session) {
    String owner =
        view.tree().session(session) == null ? caller().principal().text() : ownerOf(view, session);
    boolean isStranger = Principal.parse(owner).isAnonymous();
    return isStranger && lacksCredentials(view)
        || view.access().isEnforcedFor(owner)
            && !view.treeAccess(owner, List.of()).hasAnyPermission();
  }

  private boolean isKnown(KvView view) {
    return port.control.permissions().isKnown(this::caller, view);
  }

  private static String ownerOf(KvView view, long id) {
    Session session = view.tree().session(id);
    return session == null ? "" : session.connection().owner();
  }

  private static boolean isEnforced(KvView view) {
    return view.access().mode().enforces();
  }
}
