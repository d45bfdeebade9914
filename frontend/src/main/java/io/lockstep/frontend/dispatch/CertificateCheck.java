package io.lockstep.frontend.dispatch;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.server.ErrorFormat;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.tls.ClientIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
  private final Function<String, @Nullable ErrorFormat> errorFormats;

  /**
   * Creates the check for one port.
   *
   * @param withoutCertificate the paths that need no certificate
   * @param errorFormats returns the error format of a path; null for Lockstep's own format
   */
  public CertificateCheck(
      Set<String> withoutCertificate, Function<String, @Nullable ErrorFormat> errorFormats) {
    this.withoutCertificate = withoutCertificate;
    this.errorFormats = errorFormats;
  }

  /** Throws {@link ProblemException} for a request without a valid certificate. */
  void check(Exchange exchange) {
    ClientIdentity client = exchange.client();
    String path = exchange.target().path();
    if (client instanceof ClientIdentity.Known || withoutCertificate.contains(path)) {
      return;
    }
    if (client instanceof ClientIdentity.Anonymous
        && exchange.serverContext().enforcesPermissions()) {
      return; // The request gets the permissions of its token, or of the user anonymous.
    }
    if (exchange.identity().replacesCertificate()) {
      return; // A token of a user also proves that the client belongs to the cluster.
    }
    ErrorFormat format = errorFormats.apply(path);
    if (format != null) {
      exchange.response().errorsAs(format);
    }
    exchange.with(HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE);
    throw new ProblemException(
        Problem.of(ProblemCode.CERTIFICATE_REQUIRED, detail(exchange, client)));
  }

  private static String detail(Exchange exchange, ClientIdentity client) {
    if (client instanceof ClientIdentity.Refused refused) {
      HttpLoop loop = exchange.loop();
      loop.log().client(exchange.address(), "was refused: " + refused.reason(), loop.sweptNanos());
      return refused.reason();
    }
    return "this node needs a client certificate of its cluster: curl --cacert ca.crt --cert"
        + " tls.crt --key tls.key https://... Create one: lockstep certs user NAME --ca CA"
        + " --out DIR";
  }
}
