package io.lockstep.zookeeper.access;

import io.lockstep.http.auth.BearerToken;
import io.lockstep.http.auth.Caller;
import io.lockstep.http.auth.Login;
import io.lockstep.http.server.AccessControl;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.User;
import io.lockstep.service.Coordinator;
import io.lockstep.service.ReadCallback;
import io.lockstep.service.RequestRefusal;
import java.util.function.Consumer;

/** Checks whether the text {@code user:secret} of a digest proves a user. Thread-safe. */
final class DigestLogins {
  /** The result of a check. */
  sealed interface Verdict {}

  /** The text has the password or a token of a user. */
  record Proved(Caller caller) implements Verdict {}

  /** The text names a user, but has neither its password nor a valid token of it. */
  record Wrong(String user) implements Verdict {}

  /** The text names no user. */
  record NoUser() implements Verdict {}

  /** The secret was not checked. */
  record Unchecked(String reason) implements Verdict {}

  private final Coordinator coordinator;
  private final AccessControl control;

  DigestLogins(Coordinator coordinator, AccessControl control) {
    this.coordinator = coordinator;
    this.control = control;
  }

  /** Calls {@code then} once, on any thread. Never hashes a password on the caller's thread. */
  void check(String text, String address, long deadlineNanos, Consumer<Verdict> then) {
    // This node may not have applied the entry that has created the user or the token yet.
    coordinator.read(
        deadlineNanos,
        new ReadCallback() {
          @Override
          public void current() {
            check(coordinator.view(), text, address, deadlineNanos, then);
          }

          @Override
          public void refused(RequestRefusal refusal) {
            then.accept(new Unchecked("this node cannot confirm that its users are current"));
          }
        });
  }

  private void check(
      KvView view, String text, String address, long deadlineNanos, Consumer<Verdict> then) {
    // The name of a user can have colons, and so can a password. A token has none.
    int last = text.lastIndexOf(':');
    boolean isToken = BearerToken.parse(text.substring(last + 1)) != null;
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
    } else if (user.password().isEmpty()) {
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
      case TOO_MANY -> new Unchecked("its address has sent too many passwords for this user");
      case TIMED_OUT -> new Unchecked("this node is busy with other passwords");
    };
  }
}
