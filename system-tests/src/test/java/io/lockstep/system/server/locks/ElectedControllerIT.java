package io.lockstep.system.server.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.sim.check.WatchCompleteness.Frame;
import io.lockstep.raft.sim.check.WatchCompleteness.Watcher;
import io.lockstep.system.faults.History;
import io.lockstep.system.harness.Change;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpLockHolder;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.Recurring;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Elections): each job has one owner, while workers start and fail, and while the
 * controller is paused.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class ElectedControllerIT {
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final String CONTROLLER = "elected-controller";
  private static final String CONTROLLER_TTL = "2s";
  private static final String ALL = "elected-controller/";
  private static final String END = "elected-controller/workers/end";

  /** How long a busy machine may take to reassign the jobs of a dead worker. */
  private static final Duration SLOW = Duration.ofSeconds(10);

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int SILENCE_MILLIS = 60_000;

  private final TreeMap<String, RegisteredWorker> workers = new TreeMap<>();
  private final History history = new History();

  @Test
  void eachJobAlwaysHasOneOwner(FaultyCluster cluster) throws Exception {
    List<TestNodeProcess> nodes = withObserver(cluster);
    TestNodeProcess node = cluster.leader();
    long from = Kv.at(node).write("elected-controller/begin", "x") + 1;
    List<CompletableFuture<List<Frame>>> watchers = new ArrayList<>();
    nodes.forEach(each -> watchers.add(later(() -> watch(List.of(each), from))));
    watchers.add(later(() -> watch(nodes, from)));
    try {
      HttpLockHolder first = HttpLockHolder.of(node, CONTROLLER, "first", CONTROLLER_TTL);
      Recurring renewals = keepRenewing(first, node);
      for (int i = 1; i <= 5; i++) {
        join("w" + i, cluster);
      }
      ElectedController controller = new ElectedController(first, node);
      assertEquals(ElectedController.JOBS, controller.balance().size());
      killWorker(nodes.getLast(), from, controller);
      addTwoWorkers(cluster, node, controller);
      renewals.end();
      pauseController(nodes, first, controller);
    } finally {
      for (RegisteredWorker worker : workers.values()) {
        worker.kill();
      }
    }
    Kv.at(node).write(END, "x");
    List<Frame> changes = watchers.getFirst().get(60, TimeUnit.SECONDS);
    for (CompletableFuture<List<Frame>> watcher : watchers) {
      List<Frame> frames = watcher.get(60, TimeUnit.SECONDS);
      assertEquals(changes, frames, "all watchers receive the same changes in the same order");
      history.add(new Watcher("one of all", from, any -> true, frames, from));
    }
    history.check();
    assertEquals(
        1, changes.stream().filter(frame -> reportsExpiryOf("w3", frame)).count(), "reported once");
    eachJobHasOneOwnerAtEachRevision(nodes, changes);
  }

  /** Checks the assignments of each revision on every node. Only one worker was killed. */
  private static void eachJobHasOneOwnerAtEachRevision(
      List<TestNodeProcess> nodes, List<Frame> changes) {
    AssignmentHistory assignments = new AssignmentHistory();
    for (Frame frame : changes) {
      nodes.forEach(node -> ElectedController.read(node, frame.revision(), assignments));
    }
    assertEquals(List.of(), assignments.violations());
    long end =
        changes.stream()
            .filter(frame -> reportsExpiryOf("w3", frame))
            .findFirst()
            .orElseThrow()
            .revision();
    assignments
        .orphans()
        .forEach((revision, count) ->
            assertEquals(revision == end ? 20 : 0, count, "without an owner at " + revision));
  }

  private static boolean reportsExpiryOf(String worker, Frame frame) {
    return frame.changes().contains(Change.expire(RegisteredWorker.WORKERS + worker));
  }

  private void join(String name, FaultyCluster cluster) throws IOException {
    workers.put(name, new RegisteredWorker(name, List.copyOf(cluster.nodes), TTL));
  }

  private RegisteredWorker worker(String name) {
    return workers.getOrDefault(name, workers.firstEntry().getValue());
  }

  private static List<TestNodeProcess> withObserver(FaultyCluster cluster) throws Exception {
    if (cluster.others.isEmpty()) {
      cluster.observer("o1");
    }
    return List.copyOf(cluster.asked());
  }

  private static Recurring keepRenewing(HttpLockHolder holder, TestNodeProcess node) {
    return Recurring.start(
        "controller",
        round -> {
          holder.renew(node);
          round.pause(holder.ttlMillis / 8);
        });
  }

  /** The key of a dead worker expires. Then its jobs move, and no others. */
  private void killWorker(TestNodeProcess watched, long from, ElectedController controller)
      throws Exception {
    RegisteredWorker dead = worker("w3");
    SortedMap<Integer, String> before = ElectedController.assigned(watched);
    Router router = new Router(watched);
    assertEquals("w3", router.ownerOf(7));
    dead.kill();
    try (HttpWatchReader watch =
        new HttpWatchReader(watched, RegisteredWorker.WORKERS, from, SILENCE_MILLIS)) {
      Frame frame = watch.nextChanges();
      while (!reportsExpiryOf("w3", frame)) {
        frame = watch.nextChanges();
      }
      long lasted = System.nanoTime() - dead.renewalSentAt();
      assertTrue(lasted >= TTL.toNanos(), () -> "gone after " + Duration.ofNanos(lasted));
      assertEquals(1, frame.changes().size(), frame::toString);
    }
    SortedMap<Integer, String> moved = controller.balance();
    Duration without = Duration.ofNanos(System.nanoTime() - dead.renewalSentAt());
    System.out.println("20 jobs had nobody for at most " + without);
    assertTrue(without.compareTo(TTL.plus(SLOW)) < 0, () -> "without an owner for " + without);
    TreeSet<Integer> orphans =
        before.entrySet().stream()
            .filter(entry -> entry.getValue().equals(dead.address))
            .map(Map.Entry::getKey)
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(20, orphans.size());
    assertEquals(orphans, moved.keySet(), "its jobs, and no others");
    assertNotEquals("w3", router.ownerOf(7));
    assertEquals(2, router.lookups, "one more lookup, because the cached address was dead");
  }

  /** New workers get only the jobs that the others hold beyond their equal share. */
  private void addTwoWorkers(
      FaultyCluster cluster, TestNodeProcess node, ElectedController controller)
      throws IOException {
    join("w6", cluster);
    join("w7", cluster);
    SortedMap<Integer, String> moved = controller.balance();
    assertEquals(Set.of(worker("w6").address, worker("w7").address), new HashSet<>(moved.values()));
    assertEquals(2 * (ElectedController.JOBS / 6), moved.size());
    SortedMap<Integer, String> assigned = ElectedController.assigned(node);
    assertEquals(ElectedController.JOBS, assigned.size());
    for (RegisteredWorker worker : workers.values()) {
      long count = assigned.values().stream().filter(worker.address::equals).count();
      assertTrue(worker.name.equals("w3") ? count == 0 : count == 16 || count == 17, worker.name);
    }
  }

  /** The controller is paused until another one is active. Its late write is rejected. */
  private void pauseController(
      List<TestNodeProcess> nodes, HttpLockHolder paused, ElectedController controller) {
    TestNodeProcess node = nodes.getFirst();
    HttpLockHolder second = HttpLockHolder.of(node, CONTROLLER, "second", "60s");
    assertTrue(second.token > paused.token);
    history.add(paused.grant());
    history.add(second.grant());
    assertEquals(0, new ElectedController(second, node).balance().size(), "all is as it should be");
    String owner = ElectedController.assigned(node).getOrDefault(7, "");
    Http.Answer late = controller.assign(7, worker("w3").address);
    assertEquals(412, late.status(), late::toString);
    assertEquals("stale-token", late.text("code"), late::toString);
    assertEquals(owner, Kv.at(node).get(ElectedController.ASSIGNED + 7).textOr("value", ""));
    // Negative control: without a token, the late write succeeds.
    Http.Answer unguarded = Kv.at(node).put("elected-controller/unguarded/7", worker("w3").address);
    assertEquals(201, unguarded.status(), unguarded::toString);
  }

  /** Caches the owner of a job, and lookups it up again if that worker does not answer. */
  private static final class Router {
    private final TestNodeProcess node;
    private String known = "";
    private int lookups;

    Router(TestNodeProcess node) {
      this.node = node;
    }

    String ownerOf(int job) {
      List<String> names = new ArrayList<>();
      Awaitility.await("job " + job + " is served")
          .atMost(PATIENCE)
          .until(() -> {
            names.add(ask(job));
            return !names.getLast().isEmpty();
          });
      return names.getLast();
    }

    private String ask(int job) {
      if (known.isEmpty()) {
        known = Kv.at(node).get(ElectedController.ASSIGNED + job).textOr("value", "");
        lookups++;
      }
      int port = Integer.parseInt(known.substring(known.indexOf(':') + 1));
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException unreachable) {
        known = "";
        return "";
      }
    }
  }

  private static <T> CompletableFuture<T> later(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, run -> Thread.ofVirtual().start(run));
  }

  /**
   * Reads all changes of workers and jobs. Each connection lasts for a few changes, and then uses
   * another node.
   */
  private static List<Frame> watch(List<TestNodeProcess> nodes, long from) {
    List<Frame> frames = new ArrayList<>();
    long next = from;
    int connections = 0;
    try {
      while (frames.isEmpty() || !frames.getLast().changes().getFirst().startsWith("put " + END)) {
        TestNodeProcess node = nodes.get(connections++ % nodes.size());
        try (HttpWatchReader watch = new HttpWatchReader(node, ALL, next, SILENCE_MILLIS)) {
          int count = 0;
          do {
            frames.add(watch.nextChanges());
            next = frames.getLast().revision() + 1;
          } while (!frames.getLast().changes().getFirst().startsWith("put " + END)
              && (nodes.size() == 1 || ++count < 2));
        }
      }
    } catch (IOException broken) {
      throw new AssertionError("the stream of " + nodes.getFirst().id + " broke", broken);
    }
    return frames;
  }
}
