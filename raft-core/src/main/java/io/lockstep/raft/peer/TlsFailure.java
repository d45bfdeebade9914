package io.lockstep.raft.peer;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The cause of a failed TLS handshake, with advice for the operator. It is derived from the
 * exceptions that Netty, the JDK and BoringSSL throw.
 */
sealed interface TlsFailure {
  /** This node rejected the peer. */
  record Own(Rejection rejection) implements TlsFailure {}

  /** The peer rejected this node. The log of the peer has the reason. */
  record ByPeer(Rejection rejection) implements TlsFailure {}

  /** The connection closed without a TLS error, as after a port probe or when the peer exits. */
  record Closed() implements TlsFailure {}

  /** Finds the reason in {@code failure} and its causes. */
  static TlsFailure of(Throwable failure) {
    StringBuilder all = new StringBuilder();
    Rejection own = null;
    boolean tls = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      own = own != null ? own : ofType(cause);
      tls |= cause instanceof SSLException;
      all.append(all.isEmpty() ? "" : ": ").append(cause.getMessage());
    }
    String messages = all.toString();
    if (own != null) {
      return new Own(own);
    }
    if (messages.contains("Received fatal alert") || messages.contains("_ALERT_")) {
      return new ByPeer(
          new Rejection(
              RejectionReason.UNTRUSTED_CERTIFICATE,
              "it does not accept the certificate of this node. Read the reason in its log"));
    }
    if (messages.contains("Extended key usage")) {
      return untrusted(
          "it presented the certificate of a user, not of a member. Create the right one: lockstep"
              + " certs node ID --ca CA --out DIR");
    }
    if (messages.contains("trust anchors") || messages.contains("unable to find valid")) {
      return untrusted(
          "its certificate was issued by a CA that is not in this node's ca.crt. Create it with the"
              + " CA of this cluster (lockstep certs node), or add its CA to ca.crt");
    }
    if (messages.contains("Empty client certificate chain")
        || messages.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
      return untrusted("it presented no certificate: members need one (lockstep certs node)");
    }
    return tls && !messages.contains("closed")
        ? untrusted("the TLS handshake failed: " + messages)
        : new Closed();
  }

  private static TlsFailure untrusted(String why) {
    return new Own(new Rejection(RejectionReason.UNTRUSTED_CERTIFICATE, why));
  }

  private static @Nullable Rejection ofType(Throwable cause) {
    if (cause instanceof CertificateExpiredException) {
      return new Rejection(
          RejectionReason.UNTRUSTED_CERTIFICATE,
          "its certificate has expired ("
              + cause.getMessage()
              + "). Create a new one: lockstep certs node ID --ca CA --out DIR");
    }
    if (cause instanceof CertificateNotYetValidException) {
      return new Rejection(
          RejectionReason.UNTRUSTED_CERTIFICATE,
          "its certificate is not valid yet ("
              + cause.getMessage()
              + "). Set the clocks of both hosts");
    }
    if (cause instanceof NotSslRecordException) {
      return new Rejection(
          RejectionReason.PLAIN_TEXT,
          "it does not use TLS, and this node does. Start it with --tls DIR");
    }
    return cause instanceof SslHandshakeTimeoutException
        ? new Rejection(
            RejectionReason.HANDSHAKE_TIMEOUT, "it did not finish a TLS handshake in time")
        : null;
  }
}
