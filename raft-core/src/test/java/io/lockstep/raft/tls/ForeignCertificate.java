package io.lockstep.raft.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate with its key, as a CA other than {@code lockstep certs} issues it. The parameter
 * {@code days} says when it expires, counted from now; it may be negative.
 */
public record ForeignCertificate(X509Certificate certificate, KeyPair keys) {
  private static final AtomicLong SERIALS = new AtomicLong(0x1000);

  /** Creates a self-signed CA. */
  public static ForeignCertificate root(String name, int days) {
    X500Principal subject = new X500Principal("CN=" + name);
    KeyPair keys = keys("secp256r1");
    return sign(subject, keys, subject, keys, days);
  }

  /** Creates a self-signed certificate with the name and key of this CA. */
  public ForeignCertificate renewed(int days) {
    return signAgain(this, days);
  }

  /** Issues a certificate with the name and key of another CA. */
  public ForeignCertificate signAgain(ForeignCertificate authority, int days) {
    return sign(subject(), keys, authority.subject(), authority.keys, days);
  }

  public ForeignCertificate intermediate(String name, int days) {
    return sign(subject(), keys, new X500Principal("CN=" + name), keys("secp256r1"), days);
  }

  /** Issues a certificate for member n1 of cluster prod, on localhost. */
  public ForeignCertificate member(int days) {
    return issue(
        days, keys("secp256r1"), KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /** Issues a certificate for localhost as a public CA does: only for servers, without a member. */
  public ForeignCertificate server(int days, KeyPair own) {
    return issue(days, own, KeyPurposeId.id_kp_serverAuth);
  }

  /** As {@link #member}, with another common name. */
  public ForeignCertificate named(String name, int days) {
    X500Principal owner = new X500Principal("CN=" + name);
    return sign(
        subject(),
        keys,
        owner,
        keys("secp256r1"),
        days,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  private ForeignCertificate issue(int days, KeyPair own, KeyPurposeId... purposes) {
    return sign(subject(), keys, new X500Principal("CN=n1"), own, days, purposes);
  }

  /** Creates keys of an Edwards curve such as Ed25519, or of a curve such as secp521r1. */
  public static KeyPair keys(String curve) {
    try {
      if (curve.startsWith("Ed")) {
        return KeyPairGenerator.getInstance(curve).generateKeyPair();
      }
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(curve));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException unknown) {
      throw new IllegalArgumentException(curve, unknown);
    }
  }

  /** Writes this key to tls.key, and {@code content} to tls.crt. Returns the folder. */
  public Path writeTo(Path folder, ForeignCertificate... content) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("tls.key"), PrivateKeyFile.pem(keys.getPrivate()));
    Files.writeString(folder.resolve("tls.crt"), pem(content));
    return folder;
  }

  /** Writes ca.crt. Returns the folder. */
  public static Path trust(Path folder, ForeignCertificate... authorities) throws IOException {
    Files.writeString(folder.resolve("ca.crt"), pem(authorities));
    return folder;
  }

  public Instant expires() {
    return certificate.getNotAfter().toInstant();
  }

  private X500Principal subject() {
    return certificate.getSubjectX500Principal();
  }

  private static String pem(ForeignCertificate... content) {
    return PemFile.pem(Arrays.stream(content).map(ForeignCertificate::certificate).toList());
  }

  /** Creates a CA if there are no {@code purposes}. */
  private static ForeignCertificate sign(
      X500Principal issuer,
      KeyPair signing,
      X500Principal subject,
      KeyPair own,
      int days,
      KeyPurposeId... purposes) {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            BigInteger.valueOf(SERIALS.incrementAndGet()),
            Date.from(Instant.now().minus(Duration.ofDays(100))),
            Date.from(Instant.now().plus(Duration.ofDays(days))),
            subject,
            own.getPublic());
    try {
      builder.addExtension(
          Extension.basicConstraints, true, new BasicConstraints(purposes.length == 0));
      if (purposes.length > 0) {
        GeneralName[] names = {
          new GeneralName(GeneralName.uniformResourceIdentifier, "urn:lockstep:prod:node:n1"),
          new GeneralName(GeneralName.dNSName, "localhost")
        };
        int first = List.of(purposes).contains(KeyPurposeId.id_kp_clientAuth) ? 0 : 1;
        names = Arrays.copyOfRange(names, first, names.length);
        builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      }
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(signing.getPrivate());
      return new ForeignCertificate(
          new JcaX509CertificateConverter().getCertificate(builder.build(signer)), own);
    } catch (IOException | GeneralSecurityException | OperatorCreationException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
