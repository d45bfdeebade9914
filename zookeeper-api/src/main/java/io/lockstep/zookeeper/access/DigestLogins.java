package io.lockstep.zookeeper.access;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.Login;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.User;
import java.util.function.Consumer;

/** Checks whether the text {@code user:secret} of a digest proves a user. Thread-safe. */
public final class DigestLogins {
  /** The result of a check. */
  public sealed interface Verdict {}

  /** The text has the password or a token of a user. */
  public record Proved(Caller caller) implements Verdict {}

  /** The text names a user, but has neither its password nor a valid token of it. */
  public record Wrong(String user) implements Verdict {}

  /** The text names no user. */
  public record NoUser() implements Verdict {}

  /** The secret was not checked. */
  public record Unchecked(String user, String reason) implements Verdict {}

  private final AccessControl control;

  DigestLogins(AccessControl control) {
    this.control = control;
  }

  /** Calls {@code then} once, on any thread. Never hashes a password on the caller's thread. */
  void check(KvView view, String text, String address, long deadlineNanos, Consumer<Verdict> then) {
    // The name of a user can have colons, and so can a password. A token has none.
    int last = text.lastIndexOf(':');
    BearerToken token = BearerToken.parse(text.substring(last + 1));
    boolean isToken = token != null;
    int colon = isToken ? last : text.indexOf(':');
    User user = colon < 0 ? null : view.access().user(text.substring(0, colon));
    if (user == null) {
      then.accept(new NoUser());
      return;
    }
    String secret = text.substring(colon + 1);
    Caller owner = isToken ? control.authenticator().identifyToken(view, secret) : null;
    if (owner != null && owner.isAuthenticated() && owner.principal().user().equals(user.name())) {
      then.accept(new Proved(owner));
    } else if (user.password().isEmpty() || token != null && token.hasIssuedLengths()) {
      // A client sends each replaced token again after a reconnect. If these counted as wrong
      // passwords, the limit for those would lock the client out.
      then.accept(new Wrong(user.name()));
    } else {
      Login.Origin origin = new Login.Origin(user.name(), address);
      control
          .passwordWorkers()
          .check(
              new Login(
                  origin,
                  user.password(),
                  secret,
                  deadlineNanos,
                  verdict -> then.accept(ofPassword(user, verdict))));
    }
  }

  private static Verdict ofPassword(User user, Login.Verdict verdict) {
    return switch (verdict) {
      case CORRECT -> new Proved(Caller.of(user.passwordPrincipal(), "password"));
      case WRONG -> new Wrong(user.name());
      case TOO_MANY ->
          new Unchecked(user.name(), "its address has sent too many passwords for this user");
      case TIMED_OUT -> new Unchecked(user.name(), "this node is busy with other passwords");
    };
  }
}
