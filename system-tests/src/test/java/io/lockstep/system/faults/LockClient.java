package io.lockstep.system.faults;

import io.lockstep.raft.sim.check.LockSafety;
import io.lockstep.system.harness.Http;

/**
 * A client that acquires a lock, writes under its token, and releases it. Sometimes it pauses for
 * longer than its lease and then tries to write: the token must prevent that.
 */
final class LockClient implements Runnable {
  private static final long TTL_MILLIS = 2_000;

  private final ClientContext context;
  private final String name;
  private final String lock;
  private final String guardedKey;
  private long number;

  LockClient(ClientContext context, String name, String lock, String guardedKey) {
    this.context = context;
    this.name = name;
    this.lock = lock;
    this.guardedKey = guardedKey;
  }

  @Override
  public void run() {
    try {
      while (!context.isStopped()) {
        acquire();
        context.rest(100);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void acquire() throws InterruptedException {
    long asked = System.nanoTime();
    String claim =
        "{\"ttl\":\"" + TTL_MILLIS + "ms\",\"wait\":\"500ms\",\"owner\":\"" + name + "\"}";
    Http.Answer answer = context.send("POST", "/v1/locks/" + lock + ":acquire", claim);
    if (answer.status() != 200) {
      return;
    }
    long granted = System.nanoTime();
    long token = answer.number("token");
    long safeUntil = asked + answer.number("expires_in_ms") * 1_000_000;
    write(token);
    if (context.random.nextInt(8) == 0) {
      context.pause(TTL_MILLIS + 200);
      write(token);
    }
    long released = System.nanoTime();
    context.history.add(
        new LockSafety.Grant(
            lock, token, name, asked, granted, Math.min(safeUntil, Math.max(granted, released))));
    context.send("POST", "/v1/locks/" + lock + ":release", "{\"token\":" + token + "}");
  }

  private void write(long token) {
    Http.Answer answer =
        context.send(
            "PUT",
            "/v1/kv/" + guardedKey,
            name + "-" + ++number,
            "If-Lock",
            lock + ";token=" + token);
    if (answer.status() == 200 || answer.status() == 201) {
      context.history.add(new LockSafety.GuardedWrite(lock, token, answer.number("mod_revision")));
    }
  }
}
