package io.lockstep.frontend.tls;

import io.lockstep.raft.tls.CertificateName;
import io.lockstep.raft.tls.TlsIdentity;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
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
    CertificateException byCluster = rejection(clusterAuthorities, chain);
    if (byCluster == null && name != null && name.cluster().equals(cluster)) {
      return new ClientIdentity.Known(name.name(), name.kind() == CertificateName.Kind.NODE);
    }
    CertificateException byClients = null;
    if (clientAuthorities != null) {
      byClients = rejection(clientAuthorities, chain);
      if (byClients == null) {
        // Only the cluster's CA can name members, so this certificate always identifies a user.
        return new ClientIdentity.Known(commonName(certificate), false);
      }
    }
    if (byCluster != null) {
      CertificateException rejected =
          byClients != null && isUnknownIssuer(byCluster) ? byClients : byCluster;
      return refused(owner, cause(chain, rejected, now), name);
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

  /** Returns null if the CAs accept the chain. */
  private static @Nullable CertificateException rejection(
      X509TrustManager authorities, X509Certificate[] chain) {
    try {
      authorities.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return null;
    } catch (CertificateException untrusted) {
      return untrusted;
    }
  }

  private static boolean isUnknownIssuer(CertificateException rejected) {
    return rejected.getCause() instanceof CertPathBuilderException
        || (rejected.getCause() instanceof CertPathValidatorException invalid
            && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR);
  }

  /** Says why the CAs have rejected a certificate that has not expired itself. */
  private static String cause(X509Certificate[] chain, CertificateException rejected, Instant now) {
    for (X509Certificate authority : chain) {
      Instant until = authority.getNotAfter().toInstant();
      if (now.isAfter(until)) {
        return "depends on the CA '" + commonName(authority) + "', which expired at " + until;
      }
    }
    if (isUnknownIssuer(rejected)) {
      return "was issued by a CA that this node does not trust: "
          + TlsIdentity.quoted(chain[0].getIssuerX500Principal())
          + ". If that is an intermediate CA, send its certificate too";
    }
    return "is not accepted: " + printable(String.valueOf(rejected.getMessage()));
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
    return printable(found);
  }

  private static String printable(String text) {
    return text.replaceAll("[^\\P{C}]", "?");
  }
}
