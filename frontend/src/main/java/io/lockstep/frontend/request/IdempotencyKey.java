package io.lockstep.frontend.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the header {@code Idempotency-Key}, and computes the digest of a request that has one. */
public final class IdempotencyKey {
  private static final int BYTES_MAX = 128;

  /** Enough for the parts of a usual request. */
  private static final int HEAD_CHARS = 128;

  private IdempotencyKey() {}

  /** The bytes of the key: {@code k} and {@code "k"} are the same key. */
  public static Bytes parse(String header) {
    String text = header.trim();
    if (text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"")) {
      text = text.substring(1, text.length() - 1);
    }
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0x7e || text.charAt(i) < 0x20) {
        throw bad("must be printable ASCII");
      }
    }
    Bytes key = Bytes.utf8(text);
    if (key.isEmpty() || key.length() > BYTES_MAX) {
      throw bad("must be 1 to " + BYTES_MAX + " bytes");
    }
    return key;
  }

  /**
   * The digest of a request.
   *
   * @param parts the method, path, headers and so on; null for an absent one
   */
  public static Bytes digest(List<@Nullable String> parts, Bytes body) {
    try {
      StringBuilder head = new StringBuilder(HEAD_CHARS);
      for (String part : parts) {
        // Each part begins with its length, so that the boundaries between the parts are
        // unambiguous.
        if (part == null) {
          head.append('\0').append("0:");
        } else {
          head.append('\1').append(part.getBytes(UTF_8).length).append(':').append(part);
        }
      }
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(head.toString().getBytes(UTF_8));
      digest.update(body.toArray());
      return Bytes.wrap(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      Invariant.check(false, "every JDK has SHA-256");
      throw new IllegalStateException(e);
    }
  }

  private static ProblemException bad(String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_HEADER, "Idempotency-Key " + error)
            .with("header", "Idempotency-Key"));
  }
}
