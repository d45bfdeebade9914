package io.lockstep.zookeeper.sasl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes a password in a response of DIGEST-MD5 (RFC 2831, 2.1.2.1). The JDK can test only one
 * password in a login. This class does not check the nonce, so use it only to refuse a client.
 */
final class DigestResponse {
  private static final Pattern FIELD =
      Pattern.compile("\\G\\s*([\\w-]+)=(?:\"([^\"]*)\"|([^,]*)),?");

  private final Map<String, String> fields = new HashMap<>();

  DigestResponse(String token) {
    for (Matcher field = FIELD.matcher(token); field.find(); ) {
      fields.put(field.group(1), Objects.requireNonNullElse(field.group(2), field.group(3)));
    }
  }

  boolean isMadeWith(String password) {
    byte[] secret = md5(encode(joined("username", "realm") + ":"), encode(password));
    String rest =
        fields.containsKey("authzid")
            ? joined("nonce", "cnonce", "authzid")
            : joined("nonce", "cnonce");
    String first = HexFormat.of().formatHex(md5(secret, (":" + rest).getBytes(UTF_8)));
    String second = hexOf("AUTHENTICATE:" + joined("digest-uri"));
    return hexOf(first + ":" + joined("nonce", "nc", "cnonce") + ":auth:" + second)
        .equals(fields.get("response"));
  }

  private String joined(String... names) {
    return Stream.of(names)
        .map(name -> fields.getOrDefault(name, ""))
        .collect(Collectors.joining(":"));
  }

  private static byte[] encode(String text) {
    return text.getBytes(ISO_8859_1.newEncoder().canEncode(text) ? ISO_8859_1 : UTF_8);
  }

  private static String hexOf(String text) {
    return HexFormat.of().formatHex(md5(text.getBytes(UTF_8)));
  }

  private static byte[] md5(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      Stream.of(parts).forEach(digest::update);
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has MD5", e);
    }
  }
}
