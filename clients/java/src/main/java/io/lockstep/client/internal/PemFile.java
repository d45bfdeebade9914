package io.lockstep.client.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * A file with certificates or private keys, in PEM or DER. Wrong content causes an
 * IllegalArgumentException that names the file.
 *
 * @param content one character for each byte
 */
public record PemFile(Path path, String content) {
  private static final int BYTES_MAX = 16 << 20;
  private static final char[] NO_PASSWORD = new char[0];
  private static final byte SEQUENCE = 0x30;
  private static final byte OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 1, 0};

  /** Reads the file once, so it may be a pipe. */
  public static PemFile read(Path path) throws IOException {
    try (var in = Files.newInputStream(path)) {
      return new PemFile(path, new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1));
    }
  }

  /** Trusts the certificates of this file. */
  public TrustManager[] trust() throws IOException {
    try {
      KeyStore authorities = emptyStore();
      for (Certificate authority : certificates()) {
        authorities.setCertificateEntry("ca" + authorities.size(), authority);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      return trust.getTrustManagers();
    } catch (GeneralSecurityException e) {
      throw invalid("cannot be used (" + e.getMessage() + ")");
    }
  }

  /** Presents the certificates of this file. The check of the key takes time at a cold start. */
  public KeyManager[] identity(PemFile key, boolean checkKey) throws IOException {
    try {
      Certificate[] chain = certificates();
      KeyStore identity = emptyStore();
      identity.setKeyEntry(
          "client", key.keyOf(chain[0].getPublicKey(), checkKey), NO_PASSWORD, chain);
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(identity, NO_PASSWORD);
      return keys.getKeyManagers();
    } catch (GeneralSecurityException e) {
      throw invalid("cannot be used (" + e.getMessage() + ")");
    }
  }

  private Certificate[] certificates() throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Certificate> certificates = new ArrayList<>();
    for (byte[] der :
        blocks("(?:TRUSTED |X509 )?CERTIFICATE", "has no PEM block with a certificate")) {
      try {
        certificates.add(factory.generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException e) {
        throw invalid("has a damaged certificate");
      }
    }
    return certificates.toArray(new Certificate[0]);
  }

  /** Java reads only PKCS #8, which wraps a key of PKCS #1 or SEC 1 together with its algorithm. */
  private PrivateKey keyOf(PublicKey certified, boolean check) throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance(certified.getAlgorithm());
    List<byte[]> keys =
        blocks("(?:RSA |EC )?PRIVATE KEY", "has no PEM block with an unencrypted key");
    for (byte[] der : keys) {
      byte[] wrapped =
          element(SEQUENCE, VERSION_0, algorithmOf(certified), element(OCTET_STRING, der));
      for (byte[] form : List.of(der, wrapped)) {
        try {
          PrivateKey key = factory.generatePrivate(new PKCS8EncodedKeySpec(form));
          if ((!check && keys.size() == 1) || belongTogether(key, certified)) {
            return key;
          }
        } catch (GeneralSecurityException ignored) {
          // The next form or key may fit.
        }
      }
    }
    throw invalid("is not the key of the certificate");
  }

  private List<byte[]> blocks(String label, String lack) {
    if (content.indexOf(SEQUENCE) == 0 && !content.contains("-----BEGIN")) {
      return List.of(content.getBytes(StandardCharsets.ISO_8859_1));
    }
    if (content.trim().contains("\0")) {
      throw new IllegalArgumentException(
          path + " is neither DER nor text in UTF-8. Save it as PEM in UTF-8.");
    }
    // JSON and environment files escape the line ends.
    String text = content.replace("\\r", "").replace("\\n", "\n");
    Matcher block = Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END").matcher(text);
    List<byte[]> blocks = new ArrayList<>();
    while (block.find()) {
      try {
        blocks.add(Base64.getMimeDecoder().decode(block.group(1)));
      } catch (IllegalArgumentException e) {
        throw invalid("has damaged base64");
      }
    }
    if (blocks.isEmpty()) {
      throw invalid(lack);
    }
    return List.copyOf(blocks);
  }

  private IllegalArgumentException invalid(String fault) {
    return new IllegalArgumentException(
        path + " " + fault + ". Give complete PEM files, as 'lockstep certs user' writes them.");
  }

  private static boolean belongTogether(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && certified instanceof RSAKey other) {
      return own.getModulus().equals(other.getModulus());
    }
    String algorithm = key.getAlgorithm();
    Signature signature =
        Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  /** JKS, unlike PKCS #12, does not spend time on deriving a key from the password. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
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
