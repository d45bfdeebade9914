package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.ShardGroupHealth;
import io.lockstep.client.ShardGroupInfo;
import io.lockstep.client.ShardGroupStatus;
import io.lockstep.client.ShardGroupStatus.Assignment;
import io.lockstep.client.ShardGroupStatus.ShardState;
import io.lockstep.client.ShardGroupStatus.Worker;
import io.lockstep.client.ShardGroupStatus.WorkerState;
import io.lockstep.client.ShardHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the responses and events of groups of shards. */
final class ShardJson {
  private ShardJson() {}

  static ShardGroupInfo summary(Json json) {
    return new ShardGroupInfo(
        KeyJson.name(json, "name"),
        count(json),
        (int) json.number("worker_count"),
        (int) json.number("owned"),
        (int) json.number("moving"),
        (int) json.number("overdue"),
        (int) json.number("reserved"),
        (int) json.number("unowned"),
        json.flag("balanced"));
  }

  static ShardGroupHealth.Summary healthSummary(Json json) {
    return new ShardGroupHealth.Summary(
        summary(json),
        (int) json.number("failing"),
        (int) json.number("given_back"),
        (int) json.number("long_reserved"),
        (int) json.number("draining"),
        duration(json, "starts_in_ms"));
  }

  static ShardGroupHealth health(Json json) {
    return new ShardGroupHealth(
        healthSummary(json),
        json.list("workers").stream().map(ShardJson::workerHealth).toList(),
        json.list("shards").stream()
            .filter(shard -> shard.has("failed_worker"))
            .map(ShardJson::failure)
            .toList(),
        status(json));
  }

  static ShardGroupStatus status(Json json) {
    return new ShardGroupStatus(
        summary(json),
        json.list("workers").stream().map(ShardJson::worker).toList(),
        json.list("shards").stream().map(ShardJson::assignment).toList());
  }

  static ShardHistory.Entry change(Json json) {
    return new ShardHistory.Entry(
        json.number("revision"),
        KeyJson.stamp(json),
        json.text("type"),
        count(json),
        optional(json, "worker"),
        numbers(json),
        json.number("token", 0));
  }

  static int count(Json json) {
    return (int) json.number("count");
  }

  /** Returns the numbers of the shards in an event. */
  static List<Integer> numbers(Json event) {
    return event.list("shards").stream().map(number -> (int) number.asLong()).toList();
  }

  static Optional<String> optional(Json json, String field) {
    return json.has(field) ? Optional.of(json.text(field)) : Optional.empty();
  }

  static Optional<Duration> duration(Json json, String field) {
    return json.has(field) ? Optional.of(Duration.ofMillis(json.number(field))) : Optional.empty();
  }

  private static ShardGroupHealth.Worker workerHealth(Json json) {
    return new ShardGroupHealth.Worker(
        json.text("worker"),
        json.flag("draining"),
        (int) json.number("given_back"),
        optional(json, "last_error"),
        json.flag("crash_loop"),
        duration(json, "waits_ms"));
  }

  private static ShardGroupHealth.Failure failure(Json json) {
    return new ShardGroupHealth.Failure(
        (int) json.number("shard"),
        json.flag("failing"),
        json.text("failed_worker"),
        json.text("last_error", ""),
        Duration.ofMillis(json.number("failed_ms", 0)));
  }

  private static Worker worker(Json json) {
    return new Worker(
        json.text("worker"),
        Names.constant(WorkerState.class, json.text("state")),
        optional(json, "lease"),
        optional(json, "user"),
        (int) json.number("weight"),
        json.has("max") ? OptionalInt.of((int) json.number("max")) : OptionalInt.empty(),
        Duration.ofMillis(json.number("grace_ms")),
        Duration.ofMillis(json.number("expires_in_ms")),
        (int) json.number("target"),
        (int) json.number("owned"),
        (int) json.number("moving"),
        (int) json.number("overdue"),
        (int) json.number("reserved"));
  }

  private static Assignment assignment(Json json) {
    return new Assignment(
        (int) json.number("shard"),
        Names.constant(ShardState.class, json.text("state")),
        optional(json, "worker"),
        json.number("token", 0),
        Duration.ofMillis(json.number("held_ms", 0)));
  }
}
