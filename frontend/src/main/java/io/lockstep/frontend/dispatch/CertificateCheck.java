package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.tls.ClientIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Set;

/**
 * Refuses clients that have neither a valid certificate nor a valid token. If permissions are
 * enforced, a client that sent no certificate passes, because the permission check decides. Used
 * only with TLS.
 */
public final class CertificateCheck {
  /**
   * The authentication scheme that a response with status 401 must name. There is no registered
   * scheme for client certificates.
   */
  private static final String CHALLENGE = "ClientCertificate";

  private final Set<String> withoutCertificate;

  /**
   * Creates the check for one port.
   *
   * @param withoutCertificate the paths that need no certificate
   */
  public CertificateCheck(Set<String> withoutCertificate) {
    this.withoutCertificate = withoutCertificate;
  }

  /** Whether the request has a valid certificate, or needs none in this node's present state. */
  boolean admits(Exchange exchange) {
    ClientIdentity client = exchange.client();
    if (client instanceof ClientIdentity.Known
        || withoutCertificate.contains(exchange.target().path())) {
      return true;
    }
    if (client instanceof ClientIdentity.Anonymous
        && exchange.serverContext().enforcesPermissions()) {
      return true; // The request gets the permissions of its token, or of the user anonymous.
    }
    // A token of a user also proves that the client belongs to the cluster.
    return exchange.identity().replacesCertificate();
  }

  /** Returns the error for a request that is not admitted, and adds its header to the response. */
  ProblemException refusal(Exchange exchange) {
    exchange.with(HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE);
    return new ProblemException(problem(exchange, exchange.client()));
  }

  private static Problem problem(Exchange exchange, ClientIdentity client) {
    if (client instanceof ClientIdentity.Refused refused) {
      HttpLoop loop = exchange.loop();
      loop.log().client(exchange.address(), "was refused: " + refused.reason(), loop.sweptNanos());
      return Problem.of(ProblemCode.CERTIFICATE_REQUIRED, refused.reason());
    }
    return Problem.of(
            ProblemCode.CERTIFICATE_REQUIRED,
            "this node needs a client certificate of its cluster: create one with 'lockstep certs"
                + " user NAME --ca CA --out DIR'")
        .withHttpAdvice("send it with curl --cacert ca.crt --cert tls.crt --key tls.key");
  }
}
