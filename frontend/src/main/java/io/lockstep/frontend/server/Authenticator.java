package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.auth.Caller;
import io.lockstep.frontend.auth.LoginTokens;
import io.lockstep.frontend.auth.TokenUsers;
import io.lockstep.frontend.auth.TokenVerifier;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCause;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.tls.ClientIdentity;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.User;
import io.lockstep.raft.os.LoopbackTrust;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/** Finds the user of a request by its token, its certificate or its port. All loops share it. */
public final class Authenticator {
  private final Coordinator coordinator;
  private final @Nullable TokenVerifier otherTokens;
  private final TokenUsers tokenUsers;

  /**
   * Creates the authenticator of a node.
   *
   * @param otherTokens verifies tokens from an external issuer; null if there is none
   */
  Authenticator(Coordinator coordinator, @Nullable TokenVerifier otherTokens) {
    this.coordinator = coordinator;
    this.otherTokens = otherTokens;
    this.tokenUsers = new TokenUsers(new LoginTokens(coordinator));
  }

  /** Identifies the client of a request, using the current state of this node. */
  Caller identify(Exchange exchange) {
    if (exchange.serverContext().forAdministrator()) {
      return Caller.of(Principal.ADMINISTRATOR, "admin.sock");
    }
    String header = exchange.identity().authorization();
    Caller owner = header == null ? null : tokenUsers.identify(coordinator.view(), header);
    if (owner != null) {
      return owner;
    }
    String bearer = header == null || otherTokens == null ? null : BearerToken.textOf(header);
    if (bearer != null && otherTokens != null) {
      return identify(otherTokens.verify(bearer, coordinator.wallMillis()));
    }
    if (exchange.serverContext().isLocal()
        && !isForwarded(exchange)
        && exchange.socket().hasTrustedOwner()) {
      // A damaged auth token must not have more rights than the whole one.
      boolean hasToken = header != null && BearerToken.isMeantAsToken(header);
      return hasToken && coordinator.view().access().userCount() > 0
          ? Caller.UNKNOWN
          : Caller.LOOPBACK;
    }
    return exchange.client() instanceof ClientIdentity.Known known && known.namesUser()
        ? Caller.of(known.toPrincipal(), "certificate")
        : Caller.ANONYMOUS;
  }

  /** Whether the request has come through a proxy, whose clients may be anywhere. */
  static boolean isForwarded(Exchange exchange) {
    for (CharSequence name : HeaderNames.OF_PROXIES) {
      if (exchange.header(name) != null) {
        return true;
      }
    }
    return false;
  }

  private static Caller identify(TokenVerifier.@Nullable Verdict verdict) {
    return switch (verdict) {
      case null -> Caller.UNKNOWN;
      case TokenVerifier.KeysMissing _ -> Caller.UNVERIFIED;
      case TokenVerifier.Refused(String reason) -> Caller.refused(reason);
      case TokenVerifier.Verified(String user, long untilMillis) ->
          Principal.isValidName(user) && !user.equals(Principal.NODES)
              ? new Caller(new Principal(user, ""), "jwt", null, untilMillis)
              : Caller.refused("the auth token is valid, but " + notAUser(user));
    };
  }

  /** Identifies the client of a token of the cluster; null if the text is no such token. */
  public @Nullable Caller identifyToken(KvView view, String token) {
    return tokenUsers.identify(view, token);
  }

  /** Counts an open wait or stream as a use of its token, so that a login token is extended. */
  void tokenIsInUse(Exchange exchange) {
    String header = exchange.identity().authorization();
    if (header != null) {
      tokenUsers.identify(coordinator.view(), header);
    }
  }

  /** Runs {@code then} when this node has the key to verify the client's token, or gives up. */
  public void whenIssuerKeyIsRead(Exchange exchange, Runnable then) {
    IssuerKeyWait.run(exchange, otherTokens, then);
  }

  /** Says why a client without a refused token is not known. */
  static Problem whyUnknown(Exchange exchange, KvView view) {
    Caller caller = exchange.identity().get();
    if (!caller.isAuthenticated()
        && exchange.client() instanceof ClientIdentity.Known known
        && !known.namesUser()) {
      String reason =
          "the client certificate is valid, but its common name "
              + notAUser(known.name())
              + ". Use a certificate with another name, or send an auth token";
      // Clients of etcd's API get etcd's fixed error texts, so only the log can tell the cause.
      HttpLoop loop = exchange.loop();
      loop.log().client(exchange.address(), "was refused: " + reason, loop.sweptNanos());
      return unknownUser(reason);
    }
    if (caller.equals(Caller.ANONYMOUS)
        && exchange.serverContext().isLocal()
        && !isForwarded(exchange)
        && view.access().mode() == AuthMode.TRUST_LOOPBACK) {
      return noCredentials(
          "this request needs a user: send an auth token. Otherwise, " + LoopbackTrust.rule());
    }
    if (!caller.isAuthenticated() && exchange.serverContext().isPlainPort()) {
      return noCredentials(
          "at the plain port, this request needs a user: send an auth token, or use the client"
              + " port");
    }
    if (!caller.isAuthenticated() && exchange.serverContext().isLocal() && isForwarded(exchange)) {
      return noCredentials("a request through a proxy needs a user: send an auth token");
    }
    return caller.isAuthenticated()
        ? unknownUser(
            "there is no user '"
                + caller.principal().user()
                + "': ask an administrator to create it")
        : noCredentials("this request needs a user: send an auth token or a client certificate");
  }

  private static Problem unknownUser(String detail) {
    return Problem.of(ProblemCode.UNAUTHENTICATED, detail).withCause(ProblemCause.UNKNOWN_USER);
  }

  private static Problem noCredentials(String detail) {
    return Problem.of(ProblemCode.UNAUTHENTICATED, detail)
        .withCause(ProblemCause.NO_CREDENTIALS)
        .withHttpAdvice("send the auth token as 'Authorization: Bearer TOKEN'");
  }

  private static String notAUser(String name) {
    return ("'%s' cannot be a user: a user's name has 1 to %s bytes, no spaces, control"
            + " characters, '/' or '?', and is not '%s'")
        .formatted(Utf8.printable(name), User.NAME_BYTES_MAX, Principal.NODES);
  }
}
