package io.lockstep.raft.tls;

import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Objects;

/**
 * The type of a certificate's key.
 *
 * @param name the name for messages, such as {@code Ed25519}
 */
record KeyType(String name, Support support) {
  /** Names the types that work everywhere. */
  static final String ADVICE =
      "Create the certificate with an ECDSA key on curve P-256 or P-384, or with an RSA key of at"
          + " least 2048 bits";

  private static final int RSA_BITS_MIN = 1_024;

  /** Which TLS engines can use a key. */
  enum Support {
    /** Both engines. */
    ALL,
    /** Only Java's engine can both present and verify it. */
    JAVA,
    /** No engine. */
    NONE
  }

  static KeyType of(PublicKey key) {
    if (key instanceof RSAPublicKey rsa && key.getAlgorithm().equals("RSA")) {
      int bits = rsa.getModulus().bitLength();
      return new KeyType(
          "RSA with " + bits + " bits", bits < RSA_BITS_MIN ? Support.NONE : Support.ALL);
    }
    if (key instanceof EdECPublicKey edwards) {
      return new KeyType(edwards.getParams().getName(), Support.JAVA);
    }
    if (key instanceof ECPublicKey ec) {
      // Java has no method for the name of a curve. The text begins with it.
      String curve = Objects.toString(ec.getParams()).split(" ", 2)[0];
      return switch (curve) {
        case "secp256r1" -> new KeyType("ECDSA P-256", Support.ALL);
        case "secp384r1" -> new KeyType("ECDSA P-384", Support.ALL);
        case "secp521r1" -> new KeyType("ECDSA P-521", Support.JAVA);
        default -> new KeyType("ECDSA " + curve, Support.NONE);
      };
    }
    return new KeyType(key.getAlgorithm(), Support.NONE);
  }
}
