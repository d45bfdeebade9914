package io.lockstep.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.check.LockSafety;
import java.time.Duration;

/**
 * A client that holds a lock and follows the rules for lock holders. It computes the end of its
 * lease as the send time of the last successful request plus the remaining time in the response.
 */
public final class HttpLockHolder {
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  public final String lock;
  final String owner;
  public final String lease;
  public final long token;
  public final long ttlMillis;
  private final long askedAt;
  private final long grantedAt;
  private volatile long renewalSentAt;
  private volatile long safeUntil;

  private HttpLockHolder(String lock, String owner, Http.Answer answer, long askedAt) {
    this.lock = lock;
    this.owner = owner;
    this.askedAt = askedAt;
    this.grantedAt = System.nanoTime();
    this.lease = answer.text("lease");
    this.token = answer.number("token");
    this.ttlMillis = answer.number("ttl_ms");
    this.renewalSentAt = askedAt;
    counts(answer, askedAt);
  }

  /** Acquires a lock that must become free within 30 seconds. */
  public static HttpLockHolder of(TestNodeProcess node, String lock, String owner, String ttl) {
    String claim = "{\"ttl\":\"" + ttl + "\",\"wait\":\"30s\",\"owner\":\"" + owner + "\"}";
    long asked = System.nanoTime();
    Http.Answer answer =
        Http.send("POST", node.uri("/v1/locks/" + lock + ":acquire"), claim, PATIENCE);
    assertEquals(200, answer.status(), answer::toString);
    return new HttpLockHolder(lock, owner, answer, asked);
  }

  /**
   * Returns a holder whose lease is still valid. If the test was too slow, acquires the lock again.
   */
  public static HttpLockHolder safe(TestNodeProcess node, String lock, String owner, String ttl) {
    HttpLockHolder holder = of(node, lock, owner, ttl);
    for (int tries = 1; !holder.isSafe() && tries < 20; tries++) {
      holder = of(node, lock, owner, ttl);
    }
    assertTrue(holder.isSafe(), "it holds the lock for a moment");
    return holder;
  }

  private void counts(Http.Answer answer, long sentAt) {
    renewalSentAt = sentAt;
    safeUntil = sentAt + answer.number("expires_in_ms") * 1_000_000;
  }

  /** Whether the lease is certainly still valid. */
  public boolean isSafe() {
    return System.nanoTime() - safeUntil < 0;
  }

  /** When the last successful renewal was sent. */
  public long renewalSentAt() {
    return renewalSentAt;
  }

  /** The time for which the lease is certainly valid. */
  public Duration left() {
    return Duration.ofNanos(safeUntil - System.nanoTime());
  }

  /** Renews the lease once. Returns the status. */
  public int renew(TestNodeProcess node) {
    long sent = System.nanoTime();
    Http.Answer answer =
        Http.send(
            "POST",
            node.uri("/v1/leases/" + lease + ":renew"),
            "",
            Duration.ofSeconds(2),
            "Request-Timeout",
            "1s");
    if (answer.status() == 200) {
      counts(answer, sent);
    }
    return answer.status();
  }

  /** The headers that allow a write only while this token holds the lock. */
  public String[] guard(String... more) {
    String[] all = new String[more.length + 2];
    System.arraycopy(more, 0, all, 2, more.length);
    all[0] = "If-Lock";
    all[1] = lock + ";token=" + token;
    return all;
  }

  /** Writes a key under the token. */
  public Http.Answer write(TestNodeProcess node, String key, String value) {
    return Kv.at(node).put(key, value, guard());
  }

  /** The grant for the checker. */
  public LockSafety.Grant grant() {
    return new LockSafety.Grant(lock, token, owner, askedAt, grantedAt, safeUntil);
  }
}
