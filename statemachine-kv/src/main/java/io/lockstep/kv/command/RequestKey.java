package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;

/**
 * An idempotency key, and digests of the request that carried it. The digests show whether another
 * request with the same key is a retry.
 *
 * <p>The fingerprint begins with a 32-byte digest of the request as the client sent it. From level
 * 2 on, a digest of the parsed request follows. The second digest also matches a retry whose JSON
 * differs only in form, for example in whitespace.
 *
 * @param scope the name of the user who sent the key; at most 256 bytes of UTF-8
 * @param text the key that the client chose: 1 to 128 bytes
 * @param fingerprint the digests; at most 64 bytes
 */
public record RequestKey(String scope, Bytes text, Bytes fingerprint) {
  private static final int SENT_DIGEST_BYTES = 32;

  /** Whether {@code other} belongs to the same request. One matching digest is enough. */
  public boolean isSameRequest(RequestKey other) {
    return sentDigest().equals(other.sentDigest())
        || !meaningDigest().isEmpty() && meaningDigest().equals(other.meaningDigest());
  }

  private Bytes sentDigest() {
    return fingerprint.slice(0, Math.min(SENT_DIGEST_BYTES, fingerprint.length()));
  }

  private Bytes meaningDigest() {
    return fingerprint.slice(sentDigest().length(), fingerprint.length());
  }
}
