package io.lockstep.bench.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.SplittableRandom;

/** Creates the HTTP/1.1 requests of the clients. */
final class RequestGenerator {
  /** The kinds of work. */
  enum Kind {
    PUT,
    GET,
    /** Reads the node's own state, without the leader. */
    STALE_GET,
    /** Writes the same keys and values as {@code PUT}, but through the etcd gateway. */
    ETCD_PUT,
    /** Reads the same keys as {@code GET}, but through the etcd gateway. */
    ETCD_GET,
    /** Like {@code STALE_GET}, but through the etcd gateway. */
    ETCD_STALE_GET
  }

  private final Kind kind;
  private final int keys;
  private final String authorization;
  private final byte[] value;
  private final SplittableRandom random;

  /**
   * Creates the generator.
   *
   * @param keys the number of keys
   * @param valueBytes the length of a value
   * @param token the token that the clients send; empty for none
   */
  RequestGenerator(Kind kind, int keys, int valueBytes, long seed, String token) {
    this.kind = kind;
    this.keys = keys;
    this.authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    this.random = new SplittableRandom(seed);
    this.value = new byte[valueBytes];
    for (int i = 0; i < valueBytes; i++) {
      value[i] = (byte) ('a' + random.nextInt(26));
    }
  }

  /** The bytes of the next request, for a random key. */
  byte[] next() {
    String name = "bench/" + random.nextInt(keys);
    return switch (kind) {
      case GET -> ascii(head("GET /v1/kv/" + name) + "\r\n");
      case STALE_GET -> ascii(head("GET /v1/kv/" + name + "?consistency=stale") + "\r\n");
      case ETCD_GET -> range(name, "");
      case ETCD_STALE_GET -> range(name, ",\"serializable\":true");
      case PUT -> {
        changeValue();
        yield withBody("PUT /v1/kv/" + name, "text/plain", value);
      }
      case ETCD_PUT -> {
        changeValue();
        String body =
            "{\"key\":\"" + base64(ascii(name)) + "\",\"value\":\"" + base64(value) + "\"}";
        yield withBody("POST /v3/kv/put", "application/json", ascii(body));
      }
    };
  }

  private byte[] range(String key, String moreFields) {
    String body = "{\"key\":\"" + base64(ascii(key)) + "\"" + moreFields + "}";
    return withBody("POST /v3/kv/range", "application/json", ascii(body));
  }

  /** Replaces one random byte, so that successive puts rarely write the same value. */
  private void changeValue() {
    value[random.nextInt(value.length)] = (byte) ('a' + random.nextInt(26));
  }

  private String head(String methodAndPath) {
    return methodAndPath + " HTTP/1.1\r\nHost: localhost\r\n" + authorization;
  }

  private byte[] withBody(String methodAndPath, String type, byte[] body) {
    byte[] head =
        ascii(
            head(methodAndPath)
                + "Content-Type: "
                + type
                + "\r\nContent-Length: "
                + body.length
                + "\r\n\r\n");
    byte[] all = Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, all, head.length, body.length);
    return all;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
