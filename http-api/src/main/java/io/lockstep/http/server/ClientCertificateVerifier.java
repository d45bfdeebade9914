package io.lockstep.http.server;

import io.lockstep.raft.tls.CertificateName;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Checks the certificates of clients. Immutable. */
final class ClientCertificateVerifier {
  private final String cluster;
  private final X509TrustManager clusterAuthorities;
  private final @Nullable X509TrustManager clientAuthorities;
  private final Clock clock;

  /**
   * Creates a verifier that trusts these CAs.
   *
   * @param cluster the name of the cluster; a certificate from the cluster's CA must contain it
   * @param clusterAuthorities trusts the cluster's CA
   * @param clientAuthorities trusts a separate CA for clients, whose certificates may contain any
   *     name; null if there is none
   */
  ClientCertificateVerifier(
      String cluster,
      X509TrustManager clusterAuthorities,
      @Nullable X509TrustManager clientAuthorities,
      Clock clock) {
    this.cluster = cluster;
    this.clusterAuthorities = clusterAuthorities;
    this.clientAuthorities = clientAuthorities;
    this.clock = clock;
  }

  /**
   * Checks a certificate. The TLS handshake checks that the client has the certificate's private
   * key.
   *
   * @param chain the certificate and those of the intermediate CAs
   */
  ClientIdentity check(X509Certificate[] chain) {
    X509Certificate certificate = chain[0];
    CertificateName name = CertificateName.of(certificate);
    String owner = name == null ? "'" + commonName(certificate) + "'" : name.toString();
    Instant now = clock.instant();
    Instant validFrom = certificate.getNotBefore().toInstant();
    Instant validUntil = certificate.getNotAfter().toInstant();
    if (now.isAfter(validUntil)) {
      return refused(owner, "expired at " + validUntil, name);
    }
    if (now.isBefore(validFrom)) {
      return refused(
          owner, "is not valid before " + validFrom + ", and this node's clock shows " + now, name);
    }
    boolean ofCluster = isTrusted(clusterAuthorities, chain);
    if (ofCluster && name != null && name.cluster().equals(cluster)) {
      return new ClientIdentity.Known(name.name(), name.kind() == CertificateName.Kind.NODE);
    }
    if (clientAuthorities != null && isTrusted(clientAuthorities, chain)) {
      // Only the cluster's CA can name members, so this certificate always identifies a user.
      return new ClientIdentity.Known(commonName(certificate), false);
    }
    if (!ofCluster) {
      return refused(owner, "was issued by a CA that this node does not trust", name);
    }
    if (name == null) {
      return refused(owner, "does not name a user or member of a Lockstep cluster", null);
    }
    return refused(owner, "is not for this cluster, which is " + cluster, name);
  }

  private static ClientIdentity refused(
      String owner, String cause, @Nullable CertificateName name) {
    String arguments = name == null ? "user NAME" : principal(name).replace("member", "node");
    return new ClientIdentity.Refused(
        "the certificate of "
            + owner
            + " "
            + cause
            + ". Create one with the CA of this cluster: lockstep certs "
            + arguments
            + " --ca CA --out DIR");
  }

  private static boolean isTrusted(X509TrustManager authorities, X509Certificate[] chain) {
    try {
      authorities.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }

  private static String principal(CertificateName name) {
    return (name.kind() == CertificateName.Kind.NODE ? "member " : "user ") + name.name();
  }

  /**
   * The subject's common name, or the whole subject if it has none. Control characters are
   * replaced.
   */
  private static String commonName(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    String found = subject;
    try {
      for (Rdn part : new LdapName(subject).getRdns()) {
        if (part.getType().toUpperCase(Locale.ROOT).equals("CN")) {
          found = part.getValue().toString();
        }
      }
    } catch (InvalidNameException unreadable) {
      found = subject;
    }
    return found.replaceAll("[^\\P{C}]", "?");
  }
}
