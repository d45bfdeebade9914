package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.DrainStatus;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroup;
import io.lockstep.client.ShardGroupHealth;
import io.lockstep.client.ShardGroupStatus;
import io.lockstep.client.ShardHistory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A group of shards with the settings of this client's worker.
 *
 * @param count null to join an existing group whatever its count
 */
record ShardGroupRequest(
    ShardClient client,
    GrantRequest request,
    @Nullable Integer count,
    GiveBacks.Policy giveBack,
    ThreadFactory threads,
    Consumer<LockstepException> retryListener,
    Listener workerListener)
    implements ShardGroup {
  @Override
  public ShardGroup worker(String name) {
    return with(request.with("worker", name));
  }

  @Override
  public ShardGroup ttl(Duration ttl) {
    return with(request.withTtl(Objects.requireNonNull(ttl, "ttl")));
  }

  @Override
  public ShardGroup weight(int weight) {
    return with(request.with("weight", weight));
  }

  @Override
  public ShardGroup max(int shards) {
    return with(request.with("max", shards));
  }

  @Override
  public ShardGroup grace(Duration grace) {
    return with(request.with("grace", grace));
  }

  @Override
  public ShardGroup initialDelay(Duration delay) {
    return with(request.with("initial_delay", delay));
  }

  @Override
  public ShardGroup rebalanceDelay(Duration delay) {
    return with(request.with("rebalance_delay", delay));
  }

  @Override
  public ShardGroup giveBackAfter(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("The time is negative. Give zero or more.");
    }
    return with(new GiveBacks.Policy(time, giveBack.withMessages()));
  }

  @Override
  public ShardGroup reportErrorMessages(boolean report) {
    return with(new GiveBacks.Policy(giveBack.after(), report));
  }

  @Override
  public ShardGroup threadFactory(ThreadFactory factory) {
    return new ShardGroupRequest(
        client,
        request,
        count,
        giveBack,
        Objects.requireNonNull(factory, "threads"),
        retryListener,
        workerListener);
  }

  @Override
  public ShardGroup onRetry(Consumer<LockstepException> listener) {
    return new ShardGroupRequest(
        client,
        request,
        count,
        giveBack,
        threads,
        Objects.requireNonNull(listener, "listener"),
        workerListener);
  }

  @Override
  public ShardGroup listener(Listener listener) {
    return new ShardGroupRequest(
        client,
        request,
        count,
        giveBack,
        threads,
        retryListener,
        Objects.requireNonNull(listener, "listener"));
  }

  @Override
  public void run(Task task) throws InterruptedException {
    Objects.requireNonNull(task, "task");
    if (request.fields().containsKey("worker")) {
      new ShardWorker(this, task).run();
    } else if (request.fields().get("grace") instanceof Duration grace && !grace.isZero()) {
      throw new IllegalArgumentException(
          "A grace time needs a name that stays the same after a restart. Call worker(name).");
    } else {
      worker(client.newWorkerName()).run(task);
    }
  }

  @Override
  public ShardGroupStatus status() {
    return ShardJson.status(client.api.call(Request.get(request.path())).json());
  }

  @Override
  public ShardGroupHealth health() {
    return ShardJson.health(client.api.call(Request.get(request.path())).json());
  }

  @Override
  public int drain(String... workers) {
    return new ShardDrain(client.api, request.path(), workers).send(false);
  }

  @Override
  public DrainStatus drainAndWait(Duration wait, Consumer<DrainStatus> progress, String... workers)
      throws InterruptedException {
    return new ShardDrain(client.api, request.path(), workers).sendAndWait(wait, progress);
  }

  @Override
  public void cancelDrain(String... workers) {
    new ShardDrain(client.api, request.path(), workers).send(true);
  }

  @Override
  public ShardHistory history() {
    RequestOption kind = RequestOption.parameter("kind", "shard");
    return new ShardHistoryRequest(
        new HistoryRequest(client.api, kind, Bytes.of(request.names().get(0))));
  }

  @Override
  public void resize(int newCount) {
    post(":resize", Json.object().put("count", newCount));
  }

  @Override
  public void resizeKeepingTasks(int newCount) {
    post(":resize", Json.object().put("count", newCount).put("keep_tasks", true));
  }

  @Override
  public Duration removeWorker(String worker) {
    Json body = Json.object().put("worker", Objects.requireNonNull(worker, "worker"));
    return Duration.ofMillis(post(":remove", body).number("expires_in_ms"));
  }

  @Override
  public void delete() {
    client.api.call(Request.delete(request.path()));
  }

  private Json post(String verb, Json body) {
    return client.api.call(Request.post(request.path() + verb).body(body)).json();
  }

  private ShardGroup with(GrantRequest changed) {
    return new ShardGroupRequest(
        client, changed, count, giveBack, threads, retryListener, workerListener);
  }

  private ShardGroup with(GiveBacks.Policy policy) {
    return new ShardGroupRequest(
        client, request, count, policy, threads, retryListener, workerListener);
  }
}
