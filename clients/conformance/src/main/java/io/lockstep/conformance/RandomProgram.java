package io.lockstep.conformance;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The program of one seed: competing clients, each with its tasks and its faults. The seed fixes
 * the program, but not the timing of a run.
 *
 * @param takenKind the kind of the name "taken", which the runner holds during the whole program
 */
public record RandomProgram(long seed, String takenKind, List<Part> parts) {
  public static final List<Long> EVERYDAY_SEEDS = seeds("1..12");

  /** No program lasts so long, so only the client can end such a lease or wait. */
  static final long LONG_MS = 4_000_000;

  static final long SHORT_TTL_MS = 8_000;

  private static final int BURST_LOCKS = 10;

  private static final List<String> WAITING_KINDS = List.of("lock", "semaphore", "election");

  /** One client's options, its concurrent tasks, and its faults, which follow one another. */
  record Part(ObjectNode options, List<ObjectNode> tasks, List<ObjectNode> faults) {}

  /** Parses "7" or "1..200". */
  public static List<Long> seeds(String range) {
    String[] ends = range.strip().split("\\.\\.", 2);
    long last = Long.parseLong(ends[ends.length - 1]);
    return LongStream.rangeClosed(Long.parseLong(ends[0]), last).boxed().toList();
  }

  static RandomProgram of(long seed) {
    Dice dice = new Dice(seed);
    String takenKind = dice.pick(WAITING_KINDS);
    List<String> kinds = List.of("lock", dice.pick(List.of("semaphore", "election", "once")));
    List<Part> parts = new ArrayList<>();
    for (int client = 0; client < 3; client++) {
      String ownName = "own-" + client;
      Part part = dice.percent(15) ? behindForgetfulBalancer(dice, ownName) : part(dice, ownName);
      for (int count = dice.between(2, 5); count > 0; count--) {
        part.tasks.add(task(dice, kinds, takenKind));
      }
      parts.add(part);
    }
    List<ObjectNode> tour = tour(dice, seed);
    for (int i = 0; i < tour.size(); i++) {
      parts.get(i % parts.size()).tasks.add(tour.get(i));
    }
    parts.add(HostilePart.of(seed, dice, takenKind));
    parts.add(burst(dice));
    return new RandomProgram(seed, takenKind, parts);
  }

  boolean limitsResources() {
    return parts.stream()
        .flatMap(part -> part.faults.stream())
        .anyMatch(fault -> fault.path("do").asText().equals("resources"));
  }

  /**
   * Short tasks on names of their own, whose forms count up with the seed. So a dozen seeds use
   * each way of a client, also those that wait without a limit.
   */
  private static List<ObjectNode> tour(Dice dice, long seed) {
    List<ObjectNode> tasks = new ArrayList<>();
    for (String kind : List.of("lock", "semaphore", "election", "once")) {
      for (long wait : kind.equals("once") ? List.of(0L) : List.of(0L, 30_000L, LONG_MS)) {
        ObjectNode task = use(dice, kind, "tour-" + tasks.size(), dice.between(0, 8_000));
        task.put("wait_ms", wait).put("endless", wait == LONG_MS).put("form", seed);
        tasks.add(task.put("ttl_ms", LONG_MS).put("work_ms", dice.between(0, 200)));
      }
    }
    return tasks;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("\n  seed " + seed + ", taken " + takenKind);
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      text.append("\n  client ").append(i).append(' ').append(part.options);
      for (int task = 0; task < part.tasks.size(); task++) {
        text.append("\n    t").append(task).append(' ').append(part.tasks.get(task));
      }
      part.faults.forEach(fault -> text.append("\n    ").append(fault));
    }
    return text.toString();
  }

  private static Part part(Dice dice, String ownName) {
    ObjectNode options = options(dice);
    List<ObjectNode> tasks = new ArrayList<>();
    if (dice.percent(60)) {
      tasks.add(longHold(dice, ownName));
    }
    return new Part(options, tasks, RandomFaults.of(dice, options));
  }

  /** Independent choices would rarely combine one endpoint, a full pool and a long hold. */
  private static Part behindForgetfulBalancer(Dice dice, String ownName) {
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    options.put("timeout_ms", 30_000).put("endpoints", 1).put("fill_pool", true);
    List<ObjectNode> tasks = new ArrayList<>(List.of(longHold(dice, ownName)));
    return new Part(options, tasks, List.of(RandomFaults.forgetAtFirstRenewal()));
  }

  /** Calls that begin together, so that a client can send them in a batch. Some lose the answer. */
  private static Part burst(Dice dice) {
    int start = dice.between(500, 8_000);
    List<ObjectNode> tasks = new ArrayList<>();
    for (int i = 0; i < BURST_LOCKS; i++) {
      tasks.add(use(dice, "counter", "counter", start));
      ObjectNode lock = use(dice, "lock", "burst-" + i, start).put("ttl_ms", LONG_MS);
      tasks.add(lock.put("work_ms", 100).put("form", 0));
    }
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    options.put("timeout_ms", 10_000).put("endpoints", 3);
    return new Part(options, tasks, List.of(RandomFaults.loseFirstAnswers(dice, start + 1_000)));
  }

  /** One endpoint stands for a balancer. */
  private static ObjectNode options(Dice dice) {
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    int endpoints = dice.pick(List.of(1, 3));
    options
        .put("timeout_ms", dice.pick(List.of(1_000, 2_000, 4_000, 10_000)))
        .put("endpoints", endpoints);
    options.put("fill_pool", dice.percent(30));
    if (dice.percent(50)) {
      if (endpoints == 1 && dice.percent(50)) {
        options.withArrayProperty("addresses").add(dice.pick(List.of("refusing", "silent")));
      }
      options.withArrayProperty("addresses").add("accepting");
    }
    return options;
  }

  /** Holds a grant for longer than its TTL. */
  static ObjectNode longHold(Dice dice, String name) {
    String kind = dice.pick(List.of("lock", "locks", "semaphore", "election", "once"));
    ObjectNode task = use(dice, kind, name, dice.between(0, 300));
    if (!kind.equals("once")) {
      task.put("wait_ms", 30_000);
    }
    return task.put("ttl_ms", SHORT_TTL_MS).put("work_ms", SHORT_TTL_MS + dice.between(2000, 4000));
  }

  private static ObjectNode task(Dice dice, List<String> kinds, String takenKind) {
    int start = dice.between(0, 8_000);
    if (dice.percent(15)) {
      return withStop(dice, use(dice, takenKind, "taken", start).put("wait_ms", LONG_MS));
    }
    String kind = dice.percent(20) ? "counter" : dice.pick(kinds);
    String variant = kind.equals("lock") ? dice.pick(List.of("lock", "shared", "locks")) : kind;
    ObjectNode task = use(dice, variant, kind, start);
    if (WAITING_KINDS.contains(kind) && dice.percent(60)) {
      task.put("wait_ms", dice.between(100, 4_000));
    }
    return dice.percent(50) ? withStop(dice, task) : task;
  }

  static ObjectNode use(Dice dice, String kind, String name, int startMs) {
    ObjectNode task = DrivenClient.command("use").put("start_ms", startMs);
    task.put("kind", kind).put("name", name);
    if (!kind.equals("counter")) {
      task.put("ttl_ms", dice.percent(80) ? LONG_MS : SHORT_TTL_MS);
      task.put("work_ms", dice.between(0, 1_500));
      task.put("block", dice.pick(List.of("return", "return", "throw", "release", "nest")));
      task.put("again", dice.pick(List.of("", "enter", "release")));
      task.put("form", dice.percent(50) ? 0 : dice.between(1, 1_000));
      task.put("callbacks", dice.pick(List.of("", "", "throw", "block")));
    }
    return task;
  }

  /** A stop with {@code on} comes when such a request arrives, so that it hits an open call. */
  private static ObjectNode withStop(Dice dice, ObjectNode task) {
    ObjectNode stop = task.putObject("stop").put("after_ms", dice.between(0, 3_000));
    if (dice.percent(10)) {
      stop.put("do", "close");
    } else {
      stop.put("do", "interrupt");
      task.put("by", dice.pick(List.of("cancel", "cancel", "interrupt", "timeout", "exit")));
    }
    if (dice.percent(60)) {
      stop.put("on", dice.pick(RandomFaults.CALLS));
    }
    return task;
  }
}
