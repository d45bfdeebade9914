package io.lockstep.system.faults;

import io.lockstep.raft.sim.check.Violation;
import io.lockstep.system.harness.AbandonedRequest;
import io.lockstep.system.harness.Change;
import io.lockstep.system.harness.Http;

/**
 * A client that increments a key by compare-and-set with an idempotency key. It often closes the
 * connection before the response, and retries through other nodes. Each increment must count once.
 */
final class CountingClient implements Runnable {
  /** Enough retries for any fault of a run. */
  private static final int ATTEMPTS_MAX = 1_000;

  private final ClientContext context;
  private final String name;
  private final String key;
  private long number;

  CountingClient(ClientContext context, String name, String key) {
    this.context = context;
    this.name = name;
    this.key = key;
  }

  @Override
  public void run() {
    try {
      while (!context.isStopped()) {
        Http.Answer now = context.send("GET", "/v1/kv/" + key, "");
        if (now.status() == 200 || now.status() == 404) {
          increment(now);
        }
        context.rest(40);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void increment(Http.Answer now) throws InterruptedException {
    String request = name + "-" + ++number;
    Change.Increment increment = Change.increment(Change.put(key, now.textOr("value", "")));
    long before = increment == null ? 0 : increment.count();
    String[] headers = {
      now.status() == 404 ? "If-None-Match" : "If-Match",
      now.status() == 404 ? "*" : "\"" + now.number("mod_revision") + "\"",
      "Idempotency-Key",
      request
    };
    String value = new Change.Increment(key, before + 1, request).value();
    boolean again = context.random.nextInt(5) == 0;
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (context.random.nextInt(4) == 0) {
        AbandonedRequest.send(context.node(), "PUT", "/v1/kv/" + key, value, headers);
      }
      Http.Answer answer = context.send("PUT", "/v1/kv/" + key, value, headers);
      boolean done = answer.status() == 200 || answer.status() == 201;
      if (done || answer.status() == 412 || answer.textOr("code", "").equals("quota-exceeded")) {
        context.history.add(
            new History.KeyedAnswer(request, key, done ? answer.number("mod_revision") : 0));
        if (!again) {
          return;
        }
        again = false;
      } else {
        context.rest(40);
      }
    }
    context.history.report(new Violation("a retry is answered in the end", request));
  }
}
