package io.lockstep.zookeeper.session;

import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.Login;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.sasl.SaslDialog;
import io.lockstep.zookeeper.sasl.SaslRules;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.OpCode;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Serves the SASL login of one connection. Other threads check its tokens. Owned by the loop. */
final class SaslLogin {
  private final LoopSessions shared;
  private final ClientConnection connection;
  private final TreeResult.Connected session;
  private final Responder responder;
  private final AuditTrail audit;
  private final @Nullable SaslRules rules;
  private @Nullable SaslDialog dialog;
  private Login.@Nullable Verdict verdict;
  private boolean isChecking;
  private boolean isComplete;

  SaslLogin(
      LoopSessions shared,
      ClientConnection connection,
      TreeResult.Connected session,
      Responder responder,
      AuditTrail audit) {
    this.shared = shared;
    this.connection = connection;
    this.session = session;
    this.responder = responder;
    this.audit = audit;
    rules = shared.parts.access().rules().sasl();
  }

  /** Whether the node requires SASL, and the client has not completed it. */
  boolean isMissing() {
    return rules != null && rules.isRequired() && !isComplete;
  }

  /** Advances the step that is first in the queue. The state must be current. */
  boolean serve(Waiting first, Bytes token, KvView view, BooleanSupplier takeSession) {
    if (rules == null) {
      connection.log("has sent the operation sasl, which needs --zookeeper-jaas");
      // A ZooKeeper without SASL answers with no token, and the client reports the failure.
      return responder.answerSasl(first, null);
    }
    if (dialog == null) {
      dialog = new SaslDialog(rules, token);
    }
    Login.Verdict result = verdict;
    if (result == null) {
      check(dialog, token);
      return false;
    }
    verdict = null;
    isChecking = false;
    String id = dialog.id();
    return switch (result) {
      case CORRECT ->
          id == null
              ? answer(first)
              : complete(first, view, id, rules.users().get(id), takeSession);
      case WRONG -> fail(first, view, dialog.accountOf(token), dialog.failure());
      case TOO_MANY, TIMED_OUT -> {
        audit.login(view, OpCode.SASL, dialog.accountOf(token), ErrorCodes.AUTH_FAILED);
        // A client gives up for good after AuthFailed, but it retries after a disconnection.
        connection.close(
            "is disconnected, and must log in again: too many logins wait before it. Look for"
                + " clients at its address that fail to log in");
        yield false;
      }
    };
  }

  private void check(SaslDialog steps, Bytes token) {
    if (!isChecking) {
      isChecking = true;
      connection.access.user.checkProof(
          "sasl " + steps.accountOf(token),
          () -> prove(steps, token),
          shared.nanoTime() + Submitter.attemptNanos(session.timeoutMillis()),
          result -> shared.loop.execute(() -> connection.run(() -> verdict = result)));
    }
  }

  private static Login.Proof prove(SaslDialog steps, Bytes token) {
    if (steps.accept(token)) {
      return Login.Proof.CORRECT;
    }
    return steps.mayBeGuess() ? Login.Proof.WRONG : Login.Proof.NO_GUESS;
  }

  private boolean complete(
      Waiting first, KvView view, String id, @Nullable String user, BooleanSupplier takeSession) {
    SessionAccess access = connection.access;
    if (!access.identities.add(new Identity(Identity.SASL, id))) {
      return fail(first, view, id, "its name is too long, or it has too many identities");
    }
    isComplete = true;
    boolean hasUser = false;
    if (user != null && view.access().user(user) != null) {
      hasUser = true;
      access.logIn(view, Caller.of(new Principal(user, ""), "sasl"), session.session());
    } else if (user != null) {
      connection.log(
          "gets no user, because --zookeeper-sasl-user names '" + user + "': create that user");
    }
    audit.login(view, OpCode.SASL, id, ErrorCodes.OK);
    return hasUser && !access.user.owns(view, session.session())
        ? takeSession.getAsBoolean()
        : answer(first);
  }

  /** Sends the reply to the step that was accepted last. */
  boolean answer(Waiting first) {
    return responder.answerSasl(first, Objects.requireNonNull(dialog).reply());
  }

  private boolean fail(Waiting first, KvView view, String name, String reason) {
    audit.login(view, OpCode.SASL, name, ErrorCodes.AUTH_FAILED);
    connection.log("has failed to log in with SASL as " + Utf8.printable(name) + ": " + reason);
    return responder.refuseSasl(
        first, isMissing() ? ErrorCodes.SASL_REQUIRED : ErrorCodes.AUTH_FAILED);
  }
}
