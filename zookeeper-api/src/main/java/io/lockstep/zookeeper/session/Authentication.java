package io.lockstep.zookeeper.session;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.DigestIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.zookeeper.access.AuditTrail;
import io.lockstep.zookeeper.access.DigestLogins;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.OpCode;
import org.jspecify.annotations.Nullable;

/** Checks one digest of a connection. Later requests wait for the result. Owned by the loop. */
final class Authentication {
  static final String NOT_SERVED =
      "has failed to authenticate: the schemes are digest, ip and x509, for at most "
          + TreeLimits.IDENTITIES_MAX
          + " identities";

  /** What the connection does next. */
  enum Next {
    WAIT,
    ACCEPT,
    /** Submit a write without steps, which makes the user the session's owner, and then accept. */
    TAKE_SESSION,
    FAIL
  }

  private final ClientConnection connection;
  private final SessionAccess access;
  private final long session;
  private final Identity digest;
  private DigestLogins.@Nullable Verdict verdict;

  /** Begins the check of {@code user:secret}. The state must be current. */
  Authentication(
      LoopSessions shared,
      ClientConnection connection,
      TreeResult.Connected session,
      KvView view,
      String credentials) {
    this.connection = connection;
    this.access = connection.access;
    this.session = session.session();
    this.digest = DigestIdentity.of(credentials);
    if (BearerToken.parse(credentials.substring(credentials.lastIndexOf(':') + 1)) != null) {
      access.identities.makeRoomForToken(digest);
    }
    access.user.check(
        view,
        credentials,
        shared.nanoTime() + Submitter.attemptNanos(session.timeoutMillis()),
        result -> shared.loop.execute(() -> connection.run(() -> verdict = result)));
  }

  /** Applies the result as soon as there is one. */
  Next advance(KvView view, AuditTrail audit) {
    return switch (verdict) {
      case null -> Next.WAIT;
      case DigestLogins.NoUser _ -> acceptIf(access.identities.add(digest));
      case DigestLogins.Proved proved -> {
        access.logIn(view, proved.caller(), session);
        audit.login(view, OpCode.AUTH, access.user.name(), ErrorCodes.OK);
        Next next = acceptIf(access.identities.addLogin(access.user.name(), digest));
        yield next == Next.ACCEPT && !access.user.owns(view, session) ? Next.TAKE_SESSION : next;
      }
      case DigestLogins.Wrong(String user) -> {
        audit.login(view, OpCode.AUTH, user, ErrorCodes.AUTH_FAILED);
        connection.log("has sent a wrong password or auth token for the user '" + user + "'");
        yield access.user.failsWithWrongSecret(view, user, session)
            ? Next.FAIL
            : acceptIf(access.identities.add(digest));
      }
      case DigestLogins.Unchecked(String user, String reason) -> {
        audit.login(view, OpCode.AUTH, user, ErrorCodes.AUTH_FAILED);
        // A client gives up for good after AuthFailed, but it retries after a disconnection.
        connection.close("is disconnected, and must log in again: " + reason);
        yield Next.WAIT;
      }
    };
  }

  private Next acceptIf(boolean fits) {
    if (!fits) {
      connection.log(NOT_SERVED);
    }
    return fits ? Next.ACCEPT : Next.FAIL;
  }
}
