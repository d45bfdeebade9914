package io.lockstep.bench;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.SplittableRandom;

/** Creates the HTTP/1.1 requests of the clients. */
public final class RequestGenerator {
  /** The kinds of work. */
  public enum Kind {
    PUT,
    GET,
    /** Reads the node's own state, without the leader. */
    STALE_GET,
    /** Writes the same keys and values as {@code PUT}, but through the etcd gateway. */
    ETCD_PUT,
    /** Reads the same keys as {@code GET}, but through the etcd gateway. */
    ETCD_GET,
    /** Like {@code STALE_GET}, but through the etcd gateway. */
    ETCD_STALE_GET,
    /** Requests ids of one sequence. */
    IDS
  }

  private final Kind kind;
  private final int keys;
  private final int count;
  private final String authorization;
  private final byte[] value;
  private final SplittableRandom random;

  /**
   * Creates the generator.
   *
   * @param keys the number of keys
   * @param valueBytes the length of a value
   * @param count the number of ids in one request of {@link Kind#IDS}
   * @param token the token that the clients send; empty for none
   */
  public RequestGenerator(Kind kind, int keys, int valueBytes, int count, long seed, String token) {
    this.kind = kind;
    this.keys = keys;
    this.count = count;
    this.authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    this.random = new SplittableRandom(seed);
    this.value = new byte[valueBytes];
    for (int i = 0; i < valueBytes; i++) {
      value[i] = (byte) ('a' + random.nextInt(26));
    }
  }

  /** The bytes of the next request, for a random key. */
  public byte[] next(String host) {
    return request(kind, random.nextInt(keys), host);
  }

  /** The bytes of a put of key number {@code key}. */
  public byte[] fill(int key, String host) {
    return request(Kind.PUT, key, host);
  }

  public int keys() {
    return keys;
  }

  private byte[] request(Kind wanted, int key, String host) {
    String name = "bench/" + key;
    return switch (wanted) {
      case GET -> ascii(head("GET /v1/kv/" + name, host) + "\r\n");
      case STALE_GET -> ascii(head("GET /v1/kv/" + name + "?consistency=stale", host) + "\r\n");
      case IDS ->
          ascii(head("POST /v1/ids/bench:next?count=" + count, host) + "Content-Length: 0\r\n\r\n");
      case ETCD_GET -> range(name, "", host);
      case ETCD_STALE_GET -> range(name, ",\"serializable\":true", host);
      case PUT -> {
        changeValue();
        yield withBody("PUT /v1/kv/" + name, host, "text/plain", value);
      }
      case ETCD_PUT -> {
        changeValue();
        String body =
            "{\"key\":\"" + base64(ascii(name)) + "\",\"value\":\"" + base64(value) + "\"}";
        yield withBody("POST /v3/kv/put", host, "application/json", ascii(body));
      }
    };
  }

  private byte[] range(String key, String moreFields, String host) {
    String body = "{\"key\":\"" + base64(ascii(key)) + "\"" + moreFields + "}";
    return withBody("POST /v3/kv/range", host, "application/json", ascii(body));
  }

  /** Replaces one random byte, so that successive puts rarely write the same value. */
  private void changeValue() {
    value[random.nextInt(value.length)] = (byte) ('a' + random.nextInt(26));
  }

  private String head(String methodAndPath, String host) {
    return methodAndPath + " HTTP/1.1\r\nHost: " + host + "\r\n" + authorization;
  }

  private byte[] withBody(String methodAndPath, String host, String type, byte[] body) {
    byte[] head =
        ascii(
            head(methodAndPath, host)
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
