package io.lockstep.conformance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Makes a scenario from a seed, in which the workers of three clients share a group of shards. No
 * lease expires on the server, so tasks must not overlap even on a slow machine. In two of three
 * programs, the tasks of some workers keep failing.
 */
public final class ShardProgram {
  private static final long TTL_MS = 3_600_000;
  private static final int COUNT_MAX = 12;
  private static final List<String> CLIENTS = List.of("a", "b", "c");
  private static final List<String> REQUESTS =
      List.of(":join", ":release", ":release", ":give-back", ":renew", "^DELETE", "/v1/watch", "");
  private static final List<String> FAULTS =
      List.of("drop_request", "delay_request", "refuse", "drop_answer");

  private record Worker(String client, String name) {}

  private final String group;
  private final Dice dice;
  private final List<ObjectNode> steps = new ArrayList<>();
  private final List<Worker> workers = new ArrayList<>();
  private final Map<Worker, String> otherEnds = new HashMap<>();
  private final Set<Worker> cancelled = new HashSet<>();
  private final boolean hasFailures;

  /** The shards whose tasks fail on every worker. */
  private final List<Integer> poison;

  private int count;

  private ShardProgram(String group, long seed) {
    this.group = group;
    this.dice = new Dice(seed);
    this.count = dice.between(1, COUNT_MAX);
    this.hasFailures = seed % 3 != 0;
    this.poison = hasFailures && dice.percent(30) ? List.of(dice.between(0, count - 1)) : List.of();
  }

  /** Returns the program of each seed. The prefix begins their names. */
  public static List<Scenario> of(String prefix, List<Long> seeds) {
    return seeds.stream()
        .map(seed -> new ShardProgram(prefix + "shard-program-" + seed, seed).generate())
        .toList();
  }

  private Scenario generate() {
    join("a", _ -> false);
    awaitWork();
    for (int i = 0; i < 24; i++) {
      addRandomStep(dice.pick(CLIENTS));
      add("sleep").put("ms", dice.pick(List.of(0, 10, 100, 300)));
    }
    CLIENTS.forEach(client -> add("heal").put("client", client));
    CLIENTS.forEach(client -> add("finish_work").put("client", client));
    joinLastWorkers();
    awaitWork();
    workers.forEach(this::cancel);
    for (Worker worker : workers) {
      add("result")
          .put("of", worker.name)
          .put("allow", "cancelled" + otherEnds.getOrDefault(worker, ""));
    }
    http("GET", "").putObject("until").put("worker_count", 0).put("owned", 0);
    Scenario.Content content = new Scenario.Content();
    content.requires = "Part shards, in this program: " + steps;
    content.steps = steps;
    return new Scenario(group, content);
  }

  /** Ensures that each shard but the poison has a worker that can run it, which may be draining. */
  private void joinLastWorkers() {
    if (hasFailures) {
      join(dice.pick(CLIENTS), shard -> shard % 2 == 0);
      awaitJoin();
    }
    join(dice.pick(CLIENTS), shard -> hasFailures && shard % 2 == 1);
    awaitJoin();
    if (dice.percent(30)) {
      drain(workers.getLast(), false);
    }
  }

  private void awaitJoin() {
    ObjectNode group = http("GET", "?worker=" + workers.getLast().name).putObject("until");
    group.putArray("workers").addObject().put("state", "active");
  }

  /** A group with failing tasks may never be balanced. */
  private void awaitWork() {
    if (hasFailures) {
      poison.forEach(add("await_work").putArray("except")::add);
    } else {
      add("await_balance");
    }
  }

  private void addRandomStep(String client) {
    switch (dice.between(0, 15)) {
      case 0, 1, 2 -> {
        int chance = hasFailures ? dice.pick(List.of(0, 30, 100)) : 0;
        join(client, _ -> dice.percent(chance));
      }
      case 3 -> cancel(dice.pick(workers));
      case 4 -> remove(dice.pick(workers));
      case 5 -> resize();
      case 6 ->
          add("jump_clock").put("client", client).put("ms", TTL_MS * dice.between(76, 125) / 100);
      case 7 -> resetWatch(client);
      case 8, 9 ->
          fault(client, dice.pick(FAULTS), dice.pick(REQUESTS)).put("times", dice.between(1, 6));
      case 10, 11, 12 -> drain(dice.pick(workers), dice.percent(30));
      default -> add(dice.pick(List.of("heal", "disconnect", "finish_work"))).put("client", client);
    }
  }

  private void join(String client, IntPredicate fails) {
    String name = "w" + workers.size();
    workers.add(new Worker(client, name));
    ObjectNode step = add("shards").put("client", client).put("handle", name).put("as", name);
    step.put("name", group).put("count", count).put("worker", name).put("ttl_ms", TTL_MS);
    step.put("stop_ms", dice.pick(List.of(0, 100, 400)));
    // Held tasks outlast many steps, so an early release shows also on a slow machine.
    step.put("hold", dice.percent(60)).put("give_back_after_ms", 0);
    IntStream.range(0, COUNT_MAX)
        .filter(fails.or(poison::contains))
        .forEach(step.putArray("failing")::add);
    for (String delay : List.of("initial_delay_ms", "rebalance_delay_ms")) {
      if (dice.percent(30)) {
        step.put(delay, dice.pick(List.of(100, 400)));
      }
    }
    add("await_requests").put("client", client).put("match", ":join .*\"" + name + "\"");
  }

  private void cancel(Worker worker) {
    if (cancelled.add(worker)) {
      add("cancel").put("client", worker.client).put("handle", worker.name);
    }
  }

  private void remove(Worker worker) {
    http("POST", ":remove")
        .put("allow", "worker-not-found")
        .putObject("body")
        .put("worker", worker.name);
    otherEnds.merge(worker, "|worker-removed", String::concat);
  }

  private void drain(Worker worker, boolean cancel) {
    ObjectNode body = http("POST", ":drain").put("allow", "worker-not-found").putObject("body");
    body.put("cancel", cancel).putArray("workers").add(worker.name);
  }

  private void resize() {
    count = dice.between(1, COUNT_MAX);
    http("POST", ":resize").putObject("body").put("count", count).put("keep_tasks", count % 2 == 0);
    // A fault may have delayed the first join of any worker until now.
    workers.forEach(worker -> otherEnds.merge(worker, "|count-differs", String::concat));
  }

  private void resetWatch(String client) {
    fault(client, "replace_answer", "/v1/watch").put("text", "{\"event\":\"gap\"}").put("times", 1);
    add("disconnect").put("client", client);
  }

  private ObjectNode fault(String client, String action, String match) {
    return add("fault").put("client", client).put("action", action).put("match", match);
  }

  private ObjectNode http(String method, String verb) {
    return add("http").put("request", method + " /v1/shards/" + group + verb);
  }

  private ObjectNode add(String action) {
    steps.add(DrivenClient.command(action));
    return steps.getLast();
  }
}
