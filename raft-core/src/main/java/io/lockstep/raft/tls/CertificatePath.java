package io.lockstep.raft.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A certificate and the CAs that it depends on. Java's path builder cannot replace this class: it
 * ignores the expiry of a trusted CA, needs a trusted CA, and does not say why it finds no path.
 *
 * @param chain the certificates that a handshake sends: each is signed by the next one
 * @param authority the trusted CA that has signed one of them; null if there is none
 */
record CertificatePath(List<X509Certificate> chain, @Nullable X509Certificate authority) {
  /** Bounds the search in a file whose CAs have signed each other many times. */
  private static final int CHAINS_MAX = 1_000;

  /**
   * Returns the best path. The order of the lists, duplicates and unrelated certificates do not
   * matter. A valid path to a trusted CA is best, and among these the one that expires last.
   *
   * @param own the certificates of the private key; at least one
   * @param others the certificates that may be intermediate CAs
   * @param authorities the trusted CAs
   */
  static CertificatePath best(
      List<X509Certificate> own,
      List<X509Certificate> others,
      List<X509Certificate> authorities,
      Instant now) {
    List<List<X509Certificate>> chains = new ArrayList<>();
    own.forEach(certificate -> extend(List.of(certificate), others, chains));
    return chains.stream()
        .flatMap(chain -> paths(chain, authorities, now))
        .max(
            Comparator.comparing((CertificatePath path) -> path.authority != null)
                .thenComparing(path -> path.invalidAt(now) == null)
                .thenComparing(CertificatePath::expires)
                .thenComparing(path -> path.chain.getFirst().getNotAfter())
                .thenComparingInt(path -> path.chain.size()))
        .orElseThrow();
  }

  /** Adds each chain that begins with {@code start} and that no certificate can extend. */
  private static void extend(
      List<X509Certificate> start,
      List<X509Certificate> others,
      List<List<X509Certificate>> chains) {
    int found = chains.size();
    for (X509Certificate next : others) {
      if (chains.size() < CHAINS_MAX
          && start.stream().noneMatch(earlier -> isSameOwner(earlier, next))
          && signed(next, start.getLast())) {
        extend(Stream.concat(start.stream(), Stream.of(next)).toList(), others, chains);
      }
    }
    if (chains.size() == found) {
      chains.add(start);
    }
  }

  /**
   * Returns a path for each trusted CA that has signed a certificate of the chain, and one without
   * a CA. Valid certificates above the trusted CA stay in the chain, because a client may trust
   * only a higher CA.
   */
  private static Stream<CertificatePath> paths(
      List<X509Certificate> chain, List<X509Certificate> authorities, Instant now) {
    List<CertificatePath> paths = new ArrayList<>();
    paths.add(new CertificatePath(chain, null));
    for (int i = 0; i < chain.size(); i++) {
      int end = i + 1;
      while (end < chain.size() && isValid(chain.get(end), now)) {
        end++;
      }
      for (X509Certificate authority : authorities) {
        if (signed(authority, chain.get(i))) {
          paths.add(new CertificatePath(chain.subList(0, end), authority));
        }
      }
    }
    return paths.stream();
  }

  private static boolean isSameOwner(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && one.getPublicKey().equals(other.getPublicKey());
  }

  private static boolean signed(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  /**
   * Returns a certificate that is not valid at this time; null if the path is valid. As in a
   * handshake, the start of the trusted CA's validity does not count.
   */
  @Nullable X509Certificate invalidAt(Instant now) {
    if (now.isAfter(expires())) {
      return firstToExpire();
    }
    return chain.stream().filter(each -> !isValid(each, now)).findFirst().orElse(null);
  }

  /** The certificate with the earliest expiry. If a CA expires with it, returns the CA. */
  X509Certificate firstToExpire() {
    return Stream.concat(Stream.ofNullable(authority), chain.reversed().stream())
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  Instant expires() {
    return firstToExpire().getNotAfter().toInstant();
  }

  /** The CAs from the issuer of the certificate up to the trusted CA, if there is one. */
  List<X509Certificate> issuers() {
    List<X509Certificate> issuers = new ArrayList<>();
    for (int i = 0; i < chain.size(); i++) {
      if (i > 0) {
        issuers.add(chain.get(i));
      }
      if (authority != null && signed(authority, chain.get(i))) {
        issuers.add(authority);
        break;
      }
    }
    return List.copyOf(issuers);
  }
}
