package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.session.RequestQueue.Waiting;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ErrorCodes;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Serves the logins of one connection, one at a time. Owned by the loop. */
final class Logins {
  /** Runs an action if there is a state for a linearizable read. */
  interface CurrentState {
    /** Returns the result of the action, or false if it has not run. */
    boolean passTo(Predicate<KvView> action);
  }

  private final LoopSessions shared;
  private final ClientConnection connection;
  private final TreeResult.Connected session;
  private final Responder responder;
  private final AuditTrail audit;
  private final SaslLogin sasl;
  private @Nullable Authentication authentication;

  Logins(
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
    sasl = new SaslLogin(shared, connection, session, responder, audit);
  }

  /** Whether the client has the login that a request needs. If not, the connection ends. */
  boolean permits(Waiting first) {
    ClientRequest request = first.packet().request();
    if (request instanceof ClientRequest.Login || request instanceof ClientRequest.Close) {
      return true;
    }
    if (sasl.isMissing()) {
      connection.log("has not logged in with SASL, which --zookeeper-sasl-required demands");
      return responder.refuseSasl(first, ErrorCodes.SASL_REQUIRED);
    }
    if (connection.access.user.beginRequests()) {
      String advice = connection.access.user.firstUserAdvice(shared.parts.coordinator().view());
      if (advice != null) {
        connection.log("gets NoAuth, because " + advice);
      }
      connection.checkAccess();
    }
    return connection.takesRequests();
  }

  /** The login holds even if the user has not got the session. Each write then tries again. */
  void sessionTaken(Waiting first, WriteOutcome taken) {
    if (taken instanceof WriteOutcome.Refused refused) {
      connection.log(
          "can only read and delete, because the user '"
              + connection.access.user.name()
              + "' "
              + (refused.error() == TreeError.QUOTA_EXCEEDED
                  ? "has reached the limit leases of its quota"
                  : "may not write all ephemeral nodes of the session"));
    }
    if (first.packet().request() instanceof ClientRequest.Sasl) {
      sasl.answer(first);
    } else {
      responder.answerAuth(first, true);
    }
  }

  /**
   * Advances the login that is first in the queue. Returns whether it has its reply.
   *
   * @param takeSession submits the write that makes the user the session's owner
   */
  boolean serve(
      Waiting first, ClientRequest.Login login, CurrentState state, BooleanSupplier takeSession) {
    return switch (login) {
      case ClientRequest.Auth auth -> serveAuth(first, auth, state, takeSession);
      case ClientRequest.Sasl(Bytes token) ->
          state.passTo(view -> sasl.serve(first, token, view, takeSession));
    };
  }

  private boolean serveAuth(
      Waiting first, ClientRequest.Auth auth, CurrentState state, BooleanSupplier takeSession) {
    Bytes credentials = auth.credentials();
    if (!auth.scheme().equals(Identity.DIGEST) || credentials == null) {
      boolean isProved = connection.access.hasScheme(auth.scheme());
      if (!isProved) {
        connection.log(Authentication.NOT_SERVED);
      }
      return responder.answerAuth(first, isProved);
    }
    if (authentication == null) {
      return state.passTo(view -> {
        authentication = new Authentication(shared, connection, session, view, credentials.utf8());
        return false;
      });
    }
    Authentication.Next next = authentication.advance(shared.coordinator.view(), audit);
    if (next != Authentication.Next.WAIT) {
      authentication = null;
    }
    return switch (next) {
      case WAIT -> false;
      case ACCEPT -> responder.answerAuth(first, true);
      case TAKE_SESSION -> takeSession.getAsBoolean();
      case FAIL -> responder.answerAuth(first, false);
    };
  }
}
