package io.lockstep.raft.tls;

import io.lockstep.raft.tls.PemFile.Block;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file with private keys: PKCS #8, or the older formats that openssl and cert-manager write for
 * RSA and elliptic curves. The JDK reads only PKCS #8, and loading Bouncy Castle for the others
 * would slow down the start of a node.
 */
final class PrivateKeyFile {
  static final String PKCS8 = "PRIVATE KEY";
  static final byte SEQUENCE = 0x30;
  private static final byte OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private final PemFile file;
  private final List<Block> keys;

  private PrivateKeyFile(PemFile file, List<Block> keys) {
    this.file = file;
    this.keys = keys;
  }

  /** Reads a file that has at least one key without a password. */
  static PrivateKeyFile read(Path path) throws TlsFilesException {
    PemFile file = PemFile.read(path);
    List<Block> keys =
        file.blocks().stream()
            .filter(block -> block.type().matches("(RSA |EC |DSA |ENCRYPTED )?" + PKCS8))
            .toList();
    if (keys.isEmpty()) {
      throw file.lacks("private key", PKCS8);
    }
    List<Block> plain = keys.stream().filter(block -> !isEncrypted(block)).toList();
    if (plain.isEmpty()) {
      throw new TlsFilesException(
          path
              + " is encrypted with a password. Write it without one: openssl pkey -in "
              + path
              + " -out FILE");
    }
    return new PrivateKeyFile(file, plain);
  }

  /** The older formats mark an encrypted key with a header. */
  private static boolean isEncrypted(Block key) {
    return key.type().startsWith("ENCRYPTED") || key.text().contains("4,ENCRYPTED");
  }

  /** Returns the key of this certificate; null if the file has only other or damaged keys. */
  @Nullable PrivateKey keyOf(X509Certificate certificate) throws TlsFilesException {
    PublicKey publicKey = certificate.getPublicKey();
    for (Block block : keys) {
      byte[] der = file.decode(block);
      for (byte[] form : List.of(der, pkcs8(der, publicKey))) {
        try {
          PrivateKey key =
              KeyFactory.getInstance(publicKey.getAlgorithm())
                  .generatePrivate(new PKCS8EncodedKeySpec(form));
          if (fits(key, publicKey)) {
            return key;
          }
        } catch (GeneralSecurityException otherKey) {
          // The next form or key may fit.
        }
      }
    }
    return null;
  }

  static String pem(PrivateKey key) {
    return PemFile.pem(PKCS8, key.getEncoded());
  }

  /** Whether {@code publicKey} verifies a signature that {@code key} has made. */
  private static boolean fits(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> key.getAlgorithm();
        };
    Signature signing = Signature.getInstance(algorithm);
    signing.initSign(key);
    signing.update(VERSION_0);
    byte[] signature = signing.sign();
    signing.initVerify(publicKey);
    signing.update(VERSION_0);
    return signing.verify(signature);
  }

  /**
   * Converts a key from an older format to PKCS #8. The older formats do not contain the algorithm,
   * so this copies it from the public key.
   */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] der = publicKey.getEncoded();
    int start = der[1] < 0 ? 2 + (der[1] & 0x7F) : 2;
    // The algorithm is the first element, and has less than 128 bytes for each key that TLS uses.
    byte[] algorithm = Arrays.copyOfRange(der, start, start + 2 + (der[start + 1] & 0x7F));
    return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
  }

  /** Encodes a DER element of less than 64 KiB. */
  private static byte[] element(byte tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
