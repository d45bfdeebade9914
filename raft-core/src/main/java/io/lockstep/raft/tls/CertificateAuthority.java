package io.lockstep.raft.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.net.IDN;
import java.net.InetAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The CA of one cluster: issues certificates to members and users. Only {@code lockstep certs} and
 * tests use it; a running node does not have the CA's key.
 *
 * <pre>{@code
 * CertificateAuthority ca = CertificateAuthority.create(directory.resolve("ca"), "prod");
 * TlsIdentity n1 = TlsIdentity.load(ca.node("n1", "127.0.0.1").writeTo(directory.resolve("n1")));
 * TlsIdentity alice = TlsIdentity.load(ca.user("alice").writeTo(directory.resolve("alice")));
 * }</pre>
 */
public final class CertificateAuthority {
  /** The name of the file that holds the private key of the CA. */
  public static final String KEY_FILE = "ca.key";

  /** How long the certificate of a CA is valid: 10 years. */
  public static final Duration CA_VALIDITY = Duration.ofDays(3_652);

  /**
   * How long certificates are valid by default. Some clients reject certificates that are valid for
   * more than 825 days.
   */
  public static final Duration DEFAULT_VALIDITY = Duration.ofDays(730);

  /**
   * How far the start of a certificate's validity is backdated, to allow for clock skew between
   * hosts.
   */
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  private static final String SIGNATURE = "SHA256withECDSA";
  private static final int SERIAL_BITS = 120;
  private static final Pattern SUBJECT = Pattern.compile("CN=(.+) CA (\\d+)");
  private static final Pattern IPV4 = Pattern.compile("\\d+(\\.\\d+){3}");
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\*\\.)?([A-Za-z0-9_-]+\\.)*(?!\\d+$)[A-Za-z0-9_-]+");
  private static final String HOST_RULE = "a host is a DNS name or an IP address, without a port";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final String cluster;
  private final PrivateKey key;

  /** The certificate of this CA first, then those of earlier CAs that are still trusted. */
  private final List<X509Certificate> trusted;

  private final Clock clock;
  private final Duration validity;

  private CertificateAuthority(
      String cluster,
      PrivateKey key,
      List<X509Certificate> trusted,
      Clock clock,
      Duration validity) {
    this.cluster = cluster;
    this.key = key;
    this.trusted = trusted;
    this.clock = clock;
    this.validity = validity;
  }

  /** Creates the CA of a cluster in a directory that has none. */
  public static CertificateAuthority create(Path directory, String cluster) throws IOException {
    return create(directory, cluster, Clock.systemUTC());
  }

  /** As {@link #create(Path, String)}, but takes the current time from {@code clock}. */
  public static CertificateAuthority create(Path directory, String cluster, Clock clock)
      throws IOException {
    CertificateName.requireClusterName(cluster);
    for (String name : List.of(KEY_FILE, TlsIdentity.AUTHORITIES_FILE)) {
      if (Files.exists(directory.resolve(name))) {
        throw new FileAlreadyExistsException(directory.resolve(name).toString());
      }
    }
    CertificateAuthority created = selfSigned(cluster, 1, List.of(), clock);
    created.saveIn(directory);
    return created;
  }

  /** Opens the CA that {@link #saveIn} has written into a directory. */
  public static CertificateAuthority open(Path directory) throws TlsFilesException {
    Path file = directory.resolve(TlsIdentity.AUTHORITIES_FILE);
    Path keyFile = directory.resolve(KEY_FILE);
    if (Files.notExists(file)) {
      throw new TlsFilesException(
          file + " is missing. Create the CA: lockstep certs ca --cluster NAME --dir " + directory);
    }
    List<X509Certificate> trusted = PemFile.read(file).certificates();
    PrivateKeyFile keys = PrivateKeyFile.read(keyFile);
    String cause = " is not the key of any CA in " + file + ". Copy both files again";
    for (X509Certificate own : trusted) {
      PrivateKey key = keys.keyOf(own);
      Matcher subject = subject(own);
      if (key != null && subject.matches()) {
        List<X509Certificate> ownFirst = new ArrayList<>(trusted);
        ownFirst.remove(own);
        ownFirst.addFirst(own);
        return new CertificateAuthority(
            subject.group(1), key, List.copyOf(ownFirst), Clock.systemUTC(), DEFAULT_VALIDITY);
      }
      if (key != null) {
        cause =
            " belongs to "
                + TlsIdentity.quoted(own.getSubjectX500Principal())
                + ", but this command uses only a CA that was created by: lockstep certs ca"
                + " --cluster NAME";
      }
    }
    throw new TlsFilesException(keyFile + cause);
  }

  /**
   * Creates a CA with a new key that replaces this one. This CA and earlier ones stay trusted until
   * {@link #withoutPredecessors}.
   */
  public CertificateAuthority successor() {
    int newest =
        trusted.stream()
            .map(CertificateAuthority::subject)
            .mapToInt(subject -> subject.matches() ? Integer.parseInt(subject.group(2)) : 0)
            .max()
            .orElse(0);
    return selfSigned(cluster, newest + 1, trusted, clock);
  }

  /** Returns a copy of this CA that no longer trusts earlier CAs. */
  public CertificateAuthority withoutPredecessors() {
    return new CertificateAuthority(cluster, key, List.of(trusted.getFirst()), clock, validity);
  }

  /** Writes this CA into a directory. Replaces its predecessor if there is one. */
  public void saveIn(Path directory) throws IOException {
    Files.createDirectories(directory);
    // Write ca.crt first, so that it contains the certificate for ca.key even after a power cut.
    // Each write is durable before the next one begins.
    PemFile.write(directory.resolve(TlsIdentity.AUTHORITIES_FILE), PemFile.pem(trusted));
    PemFile.write(directory.resolve(KEY_FILE), PrivateKeyFile.pem(key));
  }

  private static Matcher subject(X509Certificate authority) {
    return SUBJECT.matcher(authority.getSubjectX500Principal().getName());
  }

  private static CertificateAuthority selfSigned(
      String cluster, int number, List<X509Certificate> earlier, Clock clock) {
    KeyPair pair = newKey();
    X500Principal subject = new X500Principal("CN=" + cluster + " CA " + number);
    Instant from = clock.instant().minus(CLOCK_SKEW);
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            subject,
            serial(),
            Date.from(from),
            Date.from(clock.instant().plus(CA_VALIDITY)),
            subject,
            pair.getPublic());
    X509Certificate own;
    try {
      JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
      builder
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
          .addExtension(
              Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
          .addExtension(
              Extension.subjectKeyIdentifier,
              false,
              extensions.createSubjectKeyIdentifier(pair.getPublic()));
      own = sign(builder, pair.getPrivate());
    } catch (GeneralSecurityException | CertIOException impossible) {
      throw new IllegalStateException("cannot create a CA", impossible);
    }
    List<X509Certificate> trusted = new ArrayList<>();
    trusted.add(own);
    trusted.addAll(earlier);
    return new CertificateAuthority(
        cluster, pair.getPrivate(), List.copyOf(trusted), clock, DEFAULT_VALIDITY);
  }

  /** Returns a copy of this CA that takes the current time from {@code other}. */
  public CertificateAuthority at(Clock other) {
    return new CertificateAuthority(cluster, key, trusted, other, validity);
  }

  /**
   * Returns a copy of this CA that issues certificates that are valid for {@code duration}, or
   * until the CA itself expires if that is earlier.
   */
  public CertificateAuthority validFor(Duration duration) {
    return new CertificateAuthority(cluster, key, trusted, clock, duration);
  }

  /** The name of the cluster. */
  public String cluster() {
    return cluster;
  }

  /** The CA's own certificate first, then those of earlier CAs that are still trusted. */
  public List<X509Certificate> trusted() {
    return trusted;
  }

  /**
   * Issues a certificate for a member.
   *
   * @param hosts the DNS names and IP addresses at which clients reach the member
   */
  public IssuedCertificate node(String id, String... hosts) {
    SequencedSet<GeneralName> names = new LinkedHashSet<>();
    for (String host : hosts) {
      names.add(hostName(host));
    }
    return issue(
        new CertificateName(cluster, CertificateName.Kind.NODE, id),
        names,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  /** Issues a certificate for a client. */
  public IssuedCertificate user(String name) {
    return issue(
        new CertificateName(cluster, CertificateName.Kind.USER, name),
        List.of(),
        KeyPurposeId.id_kp_clientAuth);
  }

  private static GeneralName hostName(String host) {
    try {
      if (host.indexOf(':') >= 0 || IPV4.matcher(host).matches()) {
        byte[] address = InetAddress.ofLiteral(host).getAddress();
        return new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
      }
      String ascii = IDN.toASCII(host);
      if (DNS_NAME.matcher(ascii).matches()) {
        return new GeneralName(GeneralName.dNSName, ascii);
      }
    } catch (IllegalArgumentException neither) {
      throw new IllegalArgumentException(HOST_RULE + ", not '" + host + "'", neither);
    }
    throw new IllegalArgumentException(HOST_RULE + ", not '" + host + "'");
  }

  private IssuedCertificate issue(
      CertificateName name, Collection<GeneralName> hosts, KeyPurposeId... purposes) {
    KeyPair pair = newKey();
    Instant now = clock.instant();
    Instant caExpires = trusted.getFirst().getNotAfter().toInstant();
    Instant until = now.plus(validity).isBefore(caExpires) ? now.plus(validity) : caExpires;
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            trusted.getFirst(),
            serial(),
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(until),
            new X500Principal("CN=" + name.name()),
            pair.getPublic());
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, name.uri()));
    names.addAll(hosts);
    try {
      JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
      builder
          .addExtension(
              Extension.subjectAlternativeName,
              false,
              new GeneralNames(names.toArray(GeneralName[]::new)))
          .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
          .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
          .addExtension(
              Extension.authorityKeyIdentifier,
              false,
              extensions.createAuthorityKeyIdentifier(trusted.getFirst()));
      X509Certificate certificate = sign(builder, key);
      return new IssuedCertificate(certificate, pair.getPrivate(), trusted);
    } catch (GeneralSecurityException | CertIOException impossible) {
      throw new IllegalStateException("cannot create a certificate for " + name, impossible);
    }
  }

  private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
    } catch (OperatorCreationException refused) {
      throw new GeneralSecurityException(refused);
    }
  }

  private static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("this Java runtime does not support curve P-256", impossible);
    }
  }

  private static BigInteger serial() {
    return new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS);
  }
}
