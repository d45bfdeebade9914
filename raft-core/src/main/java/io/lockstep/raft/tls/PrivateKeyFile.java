package io.lockstep.raft.tls;

import io.lockstep.raft.tls.PemFile.Block;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file with private keys: PKCS #8, or the older formats that openssl and cert-manager write for
 * RSA and elliptic curves.
 */
final class PrivateKeyFile {
  private static final List<String> ALGORITHMS =
      List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA", "XDH");
  private static final String PKCS8 = "PRIVATE KEY";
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

  /** Returns the key of this certificate; null if the file has only keys of other certificates. */
  @Nullable PrivateKey keyOf(X509Certificate certificate) throws TlsFilesException {
    PublicKey publicKey = certificate.getPublicKey();
    for (Block block : keys) {
      byte[] der = file.decode(block);
      boolean oldFormat = !Der.label(der).equals(PKCS8);
      PrivateKey key = parse(oldFormat ? pkcs8(der, publicKey) : der);
      if (key == null && !oldFormat) {
        throw file.refusal("holds no private key that can be read: copy or create it again");
      }
      if (key != null && fits(key, publicKey)) {
        return key;
      }
    }
    return null;
  }

  static String pem(PrivateKey key) {
    return PemFile.pem(PKCS8, key.getEncoded());
  }

  private static @Nullable PrivateKey parse(byte[] pkcs8) {
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (GeneralSecurityException otherAlgorithm) {
        // Try the next one.
      }
    }
    return null;
  }

  /** Whether {@code publicKey} verifies a signature that {@code key} has made. */
  private static boolean fits(PrivateKey key, PublicKey publicKey) {
    if (!key.getAlgorithm().equals(publicKey.getAlgorithm())) {
      return false;
    }
    String algorithm =
        switch (key.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(key);
      signing.update(VERSION_0);
      byte[] signature = signing.sign();
      signing.initVerify(publicKey);
      signing.update(VERSION_0);
      return signing.verify(signature);
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /**
   * Converts a key from an older format to PKCS #8. The older formats do not contain the algorithm,
   * so this copies it from the public key.
   */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] algorithm = Der.firstElement(publicKey.getEncoded());
    return Der.value(Der.SEQUENCE, VERSION_0, algorithm, Der.value(Der.OCTETS, key));
  }
}
