package io.lockstep.frontend.tls;

import java.net.Socket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Lets every client finish its TLS handshake, even with a wrong certificate, and records the result
 * of {@link ClientCertificateVerifier} in the session. The client then gets an HTTP response that
 * explains the problem; after a failed handshake it would see only the number of an alert. The
 * handshake still proves that the client has the key of its certificate.
 */
final class CertificateRecorder extends X509ExtendedTrustManager {
  private static final String IDENTITY = "lockstep.client";

  private final X509Certificate[] authorities;
  private final ClientCertificateVerifier verifier;

  /**
   * Creates a recorder. The handshake sends {@code authorities} to clients, which use them to
   * choose a certificate.
   */
  CertificateRecorder(X509Certificate[] authorities, ClientCertificateVerifier verifier) {
    this.authorities = authorities;
    this.verifier = verifier;
  }

  /**
   * Removes and returns the identity that the handshake of this connection recorded. Returns null
   * if the client sent no certificate, and for a resumed session: its certificate may have expired
   * since, so the caller must check it again.
   */
  static @Nullable ClientIdentity take(SSLSession session) {
    Object identity = session.getValue(IDENTITY);
    session.removeValue(IDENTITY);
    return (ClientIdentity) identity;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.clone();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine) {
    engine.getHandshakeSession().putValue(IDENTITY, verifier.check(chain));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket) {
    // Not called, because the server uses an SSLEngine.
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyType) {
    // Not called, because the server uses an SSLEngine.
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyType, SSLEngine engine) {
    throw serversOnly();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyType, Socket socket) {
    throw serversOnly();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyType) {
    throw serversOnly();
  }

  private static UnsupportedOperationException serversOnly() {
    return new UnsupportedOperationException("this trust manager checks only client certificates");
  }
}
