package io.lockstep.ha;

import io.lockstep.client.Election;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Watch;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys and the election of one cluster of another system, with a client for them. */
public final class Namespace implements AutoCloseable {
  private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);

  private final Lockstep client;
  private final String prefix;
  private final Duration ttl;

  /**
   * Creates the client, which connects at its first call.
   *
   * @param system the first part of all names, such as {@code flink}
   * @param ttl the ttl of the leadership, or null for the default
   */
  public Namespace(
      Lockstep.Builder settings, String system, String clusterId, @Nullable Duration ttl) {
    this.ttl = ttl == null ? DEFAULT_TTL : ttl;
    if (this.ttl.toMillis() < 1_000 || this.ttl.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "Lockstep's ttl is " + this.ttl.toMillis() + " ms. Give 1 s to 24 h, such as 15s.");
    }
    this.prefix = system + "/" + escape(clusterId) + "/";
    // Calls should not fail in an outage that the leadership survives.
    Duration timeout = this.ttl.compareTo(TIMEOUT_MIN) > 0 ? this.ttl : TIMEOUT_MIN;
    this.client = settings.timeout(timeout).logger(new Slf4jLogger()).build();
  }

  /** Refuses a misspelled option. The message omits the value, which may be a secret. */
  public static void checkOption(String key, String prefix, List<String> known) {
    if (key.startsWith(prefix) && !known.contains(key.substring(prefix.length()))) {
      throw new IllegalArgumentException(
          "The option " + key + " does not exist. Use one of " + known + ".");
    }
  }

  /**
   * Escapes inner slashes, so that no cluster's prefix includes another's. Outer slashes do not
   * count, because Flink gives {@code /a} and {@code a} the same folder.
   */
  private static String escape(String clusterId) {
    String id = clusterId.strip().replaceAll("^/+|/+$", "");
    String escaped =
        URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20").replace("*", "%2A");
    if (escaped.isEmpty() || escaped.length() > 768) {
      throw new IllegalArgumentException(
          "The cluster id is empty or too long. Give 1 to 256 bytes.");
    }
    return escaped;
  }

  /** Returns the whole key for a name in this namespace. */
  public String key(String name) {
    return prefix + name;
  }

  /** Reads a key. Writes need {@link #guardedBy}. */
  public Optional<KeyValue> get(String key) {
    return client.kv().get(key);
  }

  /** Reads the keys with a prefix. */
  public List<KeyValue> list(String keyPrefix) {
    return client.kv().list(keyPrefix);
  }

  /** Watches the keys with a prefix, beginning with their present state. */
  public Watch watch(String keyPrefix) {
    return client.watch(keyPrefix).prefix().initial().openInBackground();
  }

  /** Returns the cluster's election. */
  public Election election() {
    return client.election(key("leader")).ttl(ttl);
  }

  /** Returns keys whose writes fail once this leadership has ended. */
  public KeyValues guardedBy(Leadership leadership) {
    return client.kv().guardedBy(leadership);
  }

  @Override
  public void close() {
    client.close();
  }
}
