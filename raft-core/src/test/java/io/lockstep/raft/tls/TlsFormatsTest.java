package io.lockstep.raft.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that other programs wrote or changed. */
class TlsFormatsTest {
  @TempDir Path directory;
  private Path files;

  @BeforeEach
  void issue() throws IOException {
    CertificateAuthority ca = CertificateAuthority.create(directory.resolve("ca"), "prod");
    files = ca.node("n1").writeTo(directory.resolve("n1"));
  }

  private String read(String name) throws IOException {
    return Files.readString(files.resolve(name));
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(files.resolve(name), text);
  }

  private void refused(String cause) {
    TlsFilesException refused =
        assertThrows(TlsFilesException.class, () -> TlsIdentity.load(files));
    assertTrue(refused.getMessage().contains(cause), refused::getMessage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls.crt", "tls.key", "ca.crt"})
  void pemInUtf8AndDerAreReadAndUtf16IsRefused(String name) throws Exception {
    String pem = read(name);
    for (String text :
        List.of(
            pem.replace("\n", "\r\n"),
            "\uFEFF" + pem,
            "  \n" + pem.replace("\n", "  \n") + " \n\n",
            pem.stripTrailing(),
            pem + "\0",
            "Certificate:\n    Data:\n" + pem)) {
      write(name, text);
      assertEquals("n1", TlsIdentity.load(files).name().name());
    }
    Files.write(files.resolve(name), ("\uFEFF" + pem).getBytes(StandardCharsets.UTF_16LE));
    refused(name + " is neither DER nor text in UTF-8: save it as PEM in UTF-8");
    String base64 = pem.replaceAll("-----[A-Z ]+-----|\n", "");
    Files.write(files.resolve(name), Base64.getDecoder().decode(base64));
    assertEquals("n1", TlsIdentity.load(files).name().name(), "DER");
  }

  @Test
  void damagedAndWrongFilesAreNamed() throws Exception {
    String certificate = read("tls.crt");
    String key = read("tls.key");
    write("tls.crt", key);
    refused("tls.crt holds no certificate but a PRIVATE KEY");
    write("tls.crt", "");
    refused("tls.crt holds no certificate. It is empty");
    write("tls.crt", "certificate");
    refused("tls.crt holds no certificate: it must be in PEM format");
    write("tls.crt", certificate.substring(0, 200));
    refused("tls.crt is cut short");
    write("tls.crt", certificate.replaceFirst("\n[^-]{64}\n", "\n"));
    refused("tls.crt is damaged");
    write("tls.crt", key.replace("PRIVATE KEY", "CERTIFICATE"));
    refused("tls.crt is damaged: its CERTIFICATE cannot be read");
    write("tls.crt", certificate);
    write("tls.key", certificate);
    refused("tls.key holds no private key");
    write("tls.key", key.replace("PRIVATE", "ENCRYPTED PRIVATE"));
    refused("tls.key is encrypted with a password. Write it without one: openssl pkey -in ");
  }

  @ParameterizedTest
  @CsvSource({"RSA, SHA256withRSA", "EC, SHA256withECDSA", "Ed25519, Ed25519"})
  void keysOfOtherProgramsAreAccepted(String algorithm, String signature) throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    X509Certificate certificate = selfSigned(pair, signature);
    PemFile.write(files.resolve("tls.crt"), PemFile.pem(List.of(certificate)));
    write("tls.key", PrivateKeyFile.pem(pair.getPrivate()));
    assertUsable();
    if (!algorithm.equals("Ed25519")) {
      write("tls.key", PemFile.pem(algorithm + " PRIVATE KEY", oldFormat(pair.getPrivate())));
      assertUsable();
      assertTrue(read("tls.key").startsWith("-----BEGIN " + algorithm));
    }
  }

  /** By default, cert-manager issues certificates for server authentication only. */
  @Test
  void aCertificateForServersAloneIsRefused() throws Exception {
    Path ca = directory.resolve("ca");
    X509Certificate authority = PemFile.read(ca.resolve("ca.crt")).certificates().getFirst();
    PrivateKey signing = PrivateKeyFile.read(ca.resolve("ca.key")).keyOf(authority);
    KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            authority,
            BigInteger.TEN,
            Date.from(Instant.now().minus(Duration.ofDays(1))),
            Date.from(Instant.now().plus(Duration.ofDays(1))),
            new X500Principal("CN=n1"),
            pair.getPublic());
    builder.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(
            new GeneralName(GeneralName.uniformResourceIdentifier, "urn:lockstep:prod:node:n1")));
    builder.addExtension(
        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signing)));
    PemFile.write(files.resolve("tls.crt"), PemFile.pem(List.of(certificate)));
    write("tls.key", PrivateKeyFile.pem(pair.getPrivate()));
    refused("tls.crt is not accepted by members: Extended key usage does not permit");
  }

  private void assertUsable() throws Exception {
    TlsIdentity identity = TlsIdentity.loadForClients(files, Clock.systemUTC());
    Vertx vertx = Vertx.vertx();
    try {
      assertNotNull(identity.keyCert().getKeyManagerFactory(vertx));
    } finally {
      vertx.close();
    }
  }

  private static byte[] oldFormat(PrivateKey key) throws IOException {
    return PrivateKeyInfo.getInstance(key.getEncoded())
        .parsePrivateKey()
        .toASN1Primitive()
        .getEncoded();
  }

  private static X509Certificate selfSigned(KeyPair pair, String signature) throws Exception {
    X500Principal subject = new X500Principal("CN=example");
    Instant now = Instant.now();
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    subject,
                    BigInteger.ONE,
                    Date.from(now.minus(Duration.ofDays(1))),
                    Date.from(now.plus(Duration.ofDays(1))),
                    subject,
                    pair.getPublic())
                .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate())));
  }
}
