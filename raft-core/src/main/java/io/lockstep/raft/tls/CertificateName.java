package io.lockstep.raft.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The member or user that a certificate belongs to. The certificate stores it as a URI in its
 * subject alternative names, for example {@code urn:lockstep:prod:node:n1}.
 *
 * @param cluster the name of the cluster, as given to {@code lockstep certs ca}
 * @param kind whether it is a member or a user
 * @param name the id of the member, or the name of the user
 */
public record CertificateName(String cluster, Kind kind, String name) {
  // Types of alternative names, as X509Certificate numbers them.
  private static final int DNS_NAME = 2;
  private static final int URI = 6;
  private static final int IP_ADDRESS = 7;

  private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  private static final Pattern NODE = Pattern.compile("[A-Za-z0-9._-]{1,32}");
  private static final Pattern USER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,127}");
  private static final Pattern URN =
      Pattern.compile("urn:lockstep:([^:]+):(node|user):(.+)", Pattern.CASE_INSENSITIVE);

  /** The kinds of certificate owners. */
  public enum Kind {
    /** A member: it may open links to other members, and is also a client. */
    NODE,
    /** A client. */
    USER
  }

  public CertificateName {
    requireClusterName(cluster);
    switch (kind) {
      case NODE -> require(NODE, name, "a node id is 1 to 32 letters, digits, '.', '-' or '_'");
      case USER ->
          require(USER, name, "a user's name is 1 to 128 letters, digits, '.', '-', '_' or '@'");
    }
  }

  static void requireClusterName(String cluster) {
    require(CLUSTER, cluster, "a cluster's name is 1 to 63 letters, digits, '.', '-' or '_'");
  }

  private static void require(Pattern form, String text, String rule) {
    if (!form.matcher(text).matches()) {
      throw new IllegalArgumentException(rule + ", not '" + text + "'");
    }
  }

  /**
   * Returns the name in a certificate, or null if it has none. A certificate that another program
   * created may have none.
   */
  public static @Nullable CertificateName of(X509Certificate certificate) {
    return alternativeNames(certificate, Set.of(URI)).stream()
        .map(CertificateName::parse)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** The DNS names and IP addresses in a certificate. */
  public static List<String> hosts(X509Certificate certificate) {
    return alternativeNames(certificate, Set.of(DNS_NAME, IP_ADDRESS));
  }

  private static List<String> alternativeNames(X509Certificate certificate, Set<Integer> types) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> types.contains(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException malformed) {
      return List.of();
    }
  }

  private static @Nullable CertificateName parse(String uri) {
    Matcher urn = URN.matcher(uri);
    if (!urn.matches()) {
      return null;
    }
    try {
      Kind kind = Kind.valueOf(urn.group(2).toUpperCase(Locale.ROOT));
      return new CertificateName(urn.group(1), kind, urn.group(3));
    } catch (IllegalArgumentException otherForm) {
      return null;
    }
  }

  /** The URI that the certificate contains. */
  public String uri() {
    return "urn:lockstep:" + cluster + ":" + kind.name().toLowerCase(Locale.ROOT) + ":" + name;
  }

  /** The name for use in messages, such as {@code member n1 of cluster prod}. */
  @Override
  public String toString() {
    return (kind == Kind.NODE ? "member " : "user ") + name + " of cluster " + cluster;
  }
}
