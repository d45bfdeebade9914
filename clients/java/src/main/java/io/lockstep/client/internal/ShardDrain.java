package io.lockstep.client.internal;

import io.lockstep.client.DrainStatus;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Drains workers of a group, and waits until their shards have moved. */
final class ShardDrain {
  private static final Duration PAUSE_MIN = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
  private static final DrainStatus DONE = new DrainStatus(0, 0, 0, false, Optional.empty());

  private final Api api;
  private final String path;
  private final List<String> workers;

  ShardDrain(Api api, String path, String... workers) {
    if (workers.length == 0) {
      throw new IllegalArgumentException("No worker is named. Give at least one name.");
    }
    this.api = api;
    this.path = path;
    this.workers = List.of(workers).stream().distinct().toList();
  }

  /** Returns the number of shards that the workers still own. */
  int send(boolean cancel) {
    return (int) api.call(request(cancel)).json().number("owned");
  }

  DrainStatus sendAndWait(Duration wait, Consumer<DrainStatus> progress)
      throws InterruptedException {
    Objects.requireNonNull(progress, "progress");
    if (wait.isNegative()) {
      throw new IllegalArgumentException("The wait is negative. Give zero or more.");
    }
    Clock clock = api.settings().clock();
    long start = clock.nanos();
    boolean sent = false;
    for (Duration pause = PAUSE_MIN; ; pause = shorter(pause.multipliedBy(2), PAUSE_MAX)) {
      DrainStatus status = null;
      LockstepException outage = null;
      try {
        if (!sent) {
          api.callInterruptibly(request(false));
          sent = true;
        }
        status = read();
      } catch (LockstepException e) {
        if (!Failures.isTemporary(e)) {
          throw e;
        }
        outage = e;
      }
      Duration left = wait.minusNanos(clock.nanos() - start);
      boolean over = left.isNegative() || left.isZero();
      if (status != null && (over || status.isDone() || status.cancelled())) {
        return status;
      } else if (status != null) {
        progress.accept(status);
      } else if (over) {
        throw Objects.requireNonNull(outage);
      }
      api.pause(shorter(pause, left));
    }
  }

  private Request request(boolean cancel) {
    Json body = Json.object().put("workers", workers);
    return Request.post(path + ":drain").body(cancel ? body.put("cancel", true) : body);
  }

  private DrainStatus read() throws InterruptedException {
    Request request = Request.get(path).query("worker", workers.size() > 1 ? null : workers.get(0));
    Json group;
    try {
      group = api.callInterruptibly(request).json();
    } catch (LockstepException e) {
      if (e.code().equals("group-not-found")) {
        return DONE;
      }
      throw e;
    }
    List<Json> owners =
        group.list("workers").stream()
            .filter(worker -> worker.number("owned") > 0 && workers.contains(worker.text("worker")))
            .toList();
    return new DrainStatus(
        sum(owners, "owned"),
        sum(owners, "moving"),
        sum(owners, "overdue"),
        owners.stream().anyMatch(w -> w.text("state").equals("active") && !w.flag("draining")),
        ShardJson.duration(group, "starts_in_ms"));
  }

  private static int sum(List<Json> workers, String field) {
    return (int) workers.stream().mapToLong(worker -> worker.number(field)).sum();
  }

  private static Duration shorter(Duration a, Duration b) {
    return Collections.min(List.of(a, b));
  }
}
