package io.lockstep.frontend.auth;

import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A token as clients send it: {@code lockstep_ID_SECRET}. */
public record BearerToken(String id, String secret) {
  private static final String SCHEME = "bearer ";
  private static final String PREFIX = "lockstep_";
  private static final int ID_BYTES = 8;
  private static final int SECRET_BYTES = 32;

  /**
   * Reads the header {@code Authorization}. Clients of etcd send the token without a scheme.
   *
   * @return null if the header has no token of this form
   */
  public static @Nullable BearerToken parse(String header) {
    String bearer = textOf(header);
    String text = bearer == null ? header.strip() : bearer;
    int separator = text.indexOf('_', PREFIX.length());
    return text.startsWith(PREFIX) && separator > 0
        ? new BearerToken(text.substring(PREFIX.length(), separator), text.substring(separator + 1))
        : null;
  }

  /** The token in a header with the scheme {@code Bearer}; null for another scheme. */
  public static @Nullable String textOf(String header) {
    String text = header.strip();
    return text.toLowerCase(Locale.ROOT).startsWith(SCHEME)
        ? text.substring(SCHEME.length()).strip()
        : null;
  }

  /** Whether the header has the scheme {@code Bearer}, or a text without a scheme. */
  public static boolean isMeantAsToken(String header) {
    String text = header.strip();
    return textOf(text) != null || (!text.isEmpty() && !text.contains(" "));
  }

  /** Creates a token with a random id and secret. */
  public static BearerToken create() {
    SecureRandom random = new SecureRandom();
    byte[] id = new byte[ID_BYTES];
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(id);
    random.nextBytes(secret);
    return new BearerToken(
        HexFormat.of().formatHex(id),
        Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
  }

  /** Whether the id and the secret have the lengths that {@link #create} gives them. */
  public boolean hasIssuedLengths() {
    return id.length() == 2 * ID_BYTES && secret.length() == Math.ceilDiv(4 * SECRET_BYTES, 3);
  }

  /** The SHA-256 of the secret, which the cluster stores. */
  public Bytes hash() {
    try {
      return Bytes.wrap(
          MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** The token as a client sends it. */
  public String text() {
    return PREFIX + id + "_" + secret;
  }

  /** Never shows the secret. */
  @Override
  public String toString() {
    return PREFIX + id;
  }
}
