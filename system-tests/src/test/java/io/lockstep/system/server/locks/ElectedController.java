package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpLockHolder;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Assigns each of a hundred jobs to a worker, while it holds the lock for this role. */
final class ElectedController {
  static final int JOBS = 100;

  /** The prefix of the assignments. */
  static final String ASSIGNED = "elected-controller/assigned/";

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Pattern ITEM =
      Pattern.compile("\"key\":\"([^\"]+)\",\"value\":\"([^\"]*)\"");

  private final HttpLockHolder holder;
  private final TestNodeProcess node;

  ElectedController(HttpLockHolder holder, TestNodeProcess node) {
    this.holder = holder;
    this.node = node;
  }

  /** The owner of each job. */
  static SortedMap<Integer, String> assigned(TestNodeProcess node) {
    SortedMap<Integer, String> owners = new TreeMap<>();
    values(node, ASSIGNED, "").forEach((name, owner) -> owners.put(Integer.valueOf(name), owner));
    return owners;
  }

  /** Records the assignments of a revision on a node. */
  static void read(TestNodeProcess node, long revision, AssignmentHistory assignments) {
    String at = "&at_revision=" + revision;
    SortedMap<Integer, String> owners = new TreeMap<>();
    values(node, ASSIGNED, at).forEach((name, owner) -> owners.put(Integer.valueOf(name), owner));
    assignments.record(
        node.id, revision, owners, values(node, RegisteredWorker.WORKERS, at).values());
  }

  private static SortedMap<String, String> values(
      TestNodeProcess node, String prefix, String more) {
    Http.Answer answer = Kv.at(node).get(prefix + "?prefix" + more);
    assertEquals(200, answer.status(), answer::toString);
    SortedMap<String, String> values = new TreeMap<>();
    ITEM.matcher(answer.body())
        .results()
        .forEach(item -> values.put(item.group(1).substring(prefix.length()), item.group(2)));
    return values;
  }

  /**
   * Reads the running workers, and changes as few assignments as necessary. Returns the changes.
   */
  SortedMap<Integer, String> balance() {
    List<String> workers = List.copyOf(values(node, RegisteredWorker.WORKERS, "").values());
    SortedMap<Integer, String> moves = moves(assigned(node), workers);
    if (!moves.isEmpty()) {
      StringBuilder steps = new StringBuilder();
      moves.forEach((job, owner) ->
          steps
              .append(steps.isEmpty() ? "" : ",")
              .append("{\"put\":\"" + ASSIGNED + job + "\",\"value\":\"" + owner + "\"}"));
      Http.Answer done =
          Http.send(
              "POST", node.uri("/v1/txn"), "{\"then\":[" + steps + "]}", PATIENCE, holder.guard());
      assertEquals(200, done.status(), done::toString);
    }
    return moves;
  }

  /** Assigns one job, like a controller that believes it is active. */
  Http.Answer assign(int job, String owner) {
    return holder.write(node, ASSIGNED + job, owner);
  }

  /** The changes after which every job has a running owner, and the workers have equal shares. */
  static SortedMap<Integer, String> moves(
      SortedMap<Integer, String> assigned, List<String> workers) {
    Map<String, List<Integer>> owned = new TreeMap<>();
    workers.forEach(worker -> owned.put(worker, new ArrayList<>()));
    List<Integer> free = new ArrayList<>();
    for (int job = 0; job < JOBS; job++) {
      owned.getOrDefault(assigned.getOrDefault(job, ""), free).add(job);
    }
    List<String> byLoad = new ArrayList<>(workers);
    byLoad.sort(Comparator.comparingInt(worker -> -size(owned, worker)));
    SortedMap<String, Integer> shares = new TreeMap<>();
    for (int i = 0; i < byLoad.size(); i++) {
      int share = JOBS / byLoad.size() + (i < JOBS % byLoad.size() ? 1 : 0);
      shares.put(byLoad.get(i), share);
      List<Integer> has = owned.getOrDefault(byLoad.get(i), List.of());
      while (has.size() > share) {
        free.add(has.removeLast());
      }
    }
    free.sort(Comparator.naturalOrder());
    SortedMap<Integer, String> moves = new TreeMap<>();
    for (int job : free) {
      String newOwner =
          workers.stream()
              .filter(worker -> size(owned, worker) < shares.getOrDefault(worker, 0))
              .min(Comparator.comparingInt(worker -> size(owned, worker)))
              .orElseThrow();
      owned.getOrDefault(newOwner, free).add(job);
      moves.put(job, newOwner);
    }
    return moves;
  }

  private static int size(Map<String, List<Integer>> owned, String worker) {
    return owned.getOrDefault(worker, List.of()).size();
  }
}
