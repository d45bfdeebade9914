package io.lockstep.frontend.auth;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Computes and checks the salted hashes of passwords. A hash contains its algorithm's number, the
 * number of iterations, the salt and the derived key. Hashing is slow by design, so call the
 * methods on a worker thread.
 */
public final class PasswordHash {
  private static final int PBKDF2_SHA256 = 1;
  private static final int ITERATIONS = 210_000;
  private static final int ITERATIONS_MAX = 10_000_000;
  private static final int SALT_BYTES = 16;
  private static final int KEY_BITS = 256;

  private PasswordHash() {}

  /**
   * Hashes a password with a new salt. An empty password gives an empty hash, which matches no
   * password.
   */
  public static Bytes of(String password) {
    if (password.isEmpty()) {
      return Bytes.EMPTY;
    }
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    byte[] key = derive(password, salt, ITERATIONS);
    return new ByteWriter(64)
        .u8(PBKDF2_SHA256)
        .varint(ITERATIONS)
        .bytes(Bytes.wrap(salt))
        .bytes(Bytes.wrap(key))
        .toBytes();
  }

  /** Whether {@code hash}, which must not be empty, was made from this password. */
  static boolean matches(Bytes hash, String password) {
    ByteReader in = new ByteReader(hash);
    int algorithm = in.u8();
    long iterations = in.varint();
    Bytes salt = in.bytes();
    Bytes key = in.bytes();
    return algorithm == PBKDF2_SHA256
        && iterations <= ITERATIONS_MAX
        && MessageDigest.isEqual(key.toArray(), derive(password, salt.toArray(), (int) iterations));
  }

  private static byte[] derive(String password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BITS))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has PBKDF2 with SHA-256", e);
    }
  }
}
