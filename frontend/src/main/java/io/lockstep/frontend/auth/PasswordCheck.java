package io.lockstep.frontend.auth;

import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks passwords, and caches the correct ones. Hashing is slow, so on a busy machine a client's
 * login may time out. The cache lets its next attempt succeed at once. The cache holds only HMACs,
 * and their key never leaves this object. Thread-safe.
 */
public final class PasswordCheck {
  private static final int REMEMBERED_MAX = 1_000;
  private static final String DIGEST = "HmacSHA256";

  private final BiPredicate<Bytes, String> hashing;
  private final SecretKeySpec key;

  /** One HMAC for each verified pair of stored hash and password. */
  private final Set<Bytes> verified = ConcurrentHashMap.newKeySet();

  public PasswordCheck() {
    this(PasswordHash::matches);
  }

  public PasswordCheck(BiPredicate<Bytes, String> hashing) {
    this.hashing = hashing;
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    this.key = new SecretKeySpec(random, DIGEST);
  }

  /**
   * Whether {@code hash} was made from this password. Hashing is slow by design, so call it on a
   * worker thread.
   */
  boolean matches(Bytes hash, String password) {
    Bytes digest = digest(hash, password);
    if (verified.contains(digest)) {
      return true;
    }
    boolean matches = hashing.test(hash, password);
    if (matches) {
      if (verified.size() >= REMEMBERED_MAX) {
        verified.clear();
      }
      verified.add(digest);
    }
    return matches;
  }

  /** Whether {@link #matches} would accept the password without hashing it. Fast. */
  boolean isCached(Bytes hash, String password) {
    return verified.contains(digest(hash, password));
  }

  /** Identifies a pair, and tells nothing about the password. */
  Bytes digest(Bytes hash, String password) {
    try {
      Mac mac = Mac.getInstance(DIGEST);
      mac.init(key);
      mac.update(new ByteWriter(128).bytes(hash).toBytes().toArray());
      return Bytes.wrap(mac.doFinal(password.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC with SHA-256", e);
    }
  }
}
