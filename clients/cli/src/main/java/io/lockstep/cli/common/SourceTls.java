package io.lockstep.cli.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificates for the source of an import, from PEM files or key stores. kubeadm writes keys
 * in PKCS #1 and cfssl in SEC 1, but Java reads only PKCS #8.
 */
public final class SourceTls {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\\s]*)-----END");
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]*)-----END");
  private static final char[] NO_PASSWORD = new char[0];
  private static final byte SEQUENCE = 0x30;
  private static final byte OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 1, 0};

  /**
   * The files that the user has given. A key store replaces the PEM files for the same purpose.
   *
   * @param source the name of the server in messages
   */
  public record Settings(
      String source,
      @Nullable Path authority,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Store trustStore,
      @Nullable Store keyStore) {}

  /** A file in the format JKS or PKCS #12, and the file with its password. */
  public record Store(Path file, @Nullable Path passwordFile) {
    private char[] password() throws IOException {
      return passwordFile == null
          ? NO_PASSWORD
          : SmallFiles.read(passwordFile).lines().findFirst().orElse("").toCharArray();
    }
  }

  private SourceTls() {}

  public static SSLContext context(Settings files) throws IOException {
    try {
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities(files));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(identity(files), files.keyStore == null ? NO_PASSWORD : files.keyStore.password());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw CommandException.usage(
          "cannot use the certificates for " + files.source + ": " + e.getMessage());
    }
  }

  /** Null stands for the authorities of Java. */
  private static @Nullable KeyStore authorities(Settings files)
      throws IOException, GeneralSecurityException {
    if (files.authority == null) {
      return files.trustStore == null ? null : open(files.trustStore);
    }
    KeyStore authorities = emptyStore();
    for (Certificate trusted : certificates(files.authority)) {
      authorities.setCertificateEntry("ca" + authorities.size(), trusted);
    }
    return authorities;
  }

  private static KeyStore identity(Settings files) throws IOException, GeneralSecurityException {
    if (files.keyStore != null) {
      return open(files.keyStore);
    }
    KeyStore identity = emptyStore();
    if (files.certificate != null && files.key != null) {
      Certificate[] chain = certificates(files.certificate);
      identity.setKeyEntry("client", key(files.key, chain[0].getPublicKey()), NO_PASSWORD, chain);
    }
    return identity;
  }

  private static KeyStore open(Store store) throws IOException, GeneralSecurityException {
    byte[] bytes = Files.readAllBytes(store.file);
    char[] password = store.passwordFile == null ? null : store.password();
    KeyStore opened = KeyStore.getInstance("PKCS12"); // This type also reads JKS.
    try {
      opened.load(new ByteArrayInputStream(bytes), password);
    } catch (IOException e) {
      throw CommandException.usage(
          store.file + " is not in the format JKS or PKCS #12, or its password is wrong");
    }
    for (String alias : Collections.list(opened.aliases())) {
      if (opened.getCertificate(alias) != null) {
        return opened;
      }
    }
    throw CommandException.usage(store.file + " shows no certificate: give its password");
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(Path file) throws IOException, CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Certificate> found = new ArrayList<>();
    Matcher block = CERTIFICATE.matcher(SmallFiles.read(file));
    while (block.find()) {
      byte[] der = Base64.getMimeDecoder().decode(block.group(1));
      found.add(factory.generateCertificate(new ByteArrayInputStream(der)));
    }
    if (found.isEmpty()) {
      throw CommandException.usage(file + " has no certificate: give a PEM file");
    }
    return found.toArray(new Certificate[0]);
  }

  private static PrivateKey key(Path file, PublicKey publicKey)
      throws IOException, GeneralSecurityException {
    Matcher block = KEY.matcher(SmallFiles.read(file));
    if (!block.find()) {
      throw CommandException.usage(file + " has no private key: give an unencrypted PEM file");
    }
    byte[] der = Base64.getMimeDecoder().decode(block.group(2));
    if (block.group(1) != null) {
      der = element(SEQUENCE, VERSION_0, algorithmOf(publicKey), element(OCTET_STRING, der));
    }
    try {
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(der));
    } catch (InvalidKeySpecException e) {
      throw CommandException.usage(file + " is not the key of the certificate: check both paths");
    }
  }

  /** The AlgorithmIdentifier, which is the first element of an encoded public key. */
  private static byte[] algorithmOf(PublicKey key) {
    byte[] der = key.getEncoded();
    int start = der[1] < 0 ? 2 + (der[1] & 0x7f) : 2;
    return Arrays.copyOfRange(der, start, start + 2 + der[start + 1]);
  }

  /** Encodes a DER element of less than 64 KiB. */
  private static byte[] element(byte tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteBuffer der = ByteBuffer.allocate(4 + length).put(tag);
    if (length > 0xff) {
      der.put((byte) 0x82).put((byte) (length >> 8));
    } else if (length > 0x7f) {
      der.put((byte) 0x81);
    }
    der.put((byte) length);
    for (byte[] part : parts) {
      der.put(part);
    }
    return Arrays.copyOf(der.array(), der.position());
  }
}
