package io.lockstep.system.server.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.LongTurns;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.system.server.overload.SocketClient.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/**
 * A cluster with a {@link FullState}. It collects the faults that requests cause: wrong responses,
 * errors in a log, and turns that take too long. One thread uses it.
 */
final class CheckedCluster implements AutoCloseable {
  static final int ANSWER_MILLIS = 90_000;

  /** The CPU time of one entry. The work meter ends a request after less than half of it. */
  private static final long ENTRY_MILLIS_MAX = 2_500;

  /** The CPU time of one turn of the other threads, which may include the loading of classes. */
  private static final long TURN_MILLIS_MAX = 1_000;

  private static final int WAITING_MILLIS = 300;

  final LocalCluster local;
  final TestNodeProcess founder;
  final GrpcStreams grpc = new GrpcStreams();
  private final Set<String> faults = new LinkedHashSet<>();
  private final List<LongTurns> logs = new ArrayList<>();
  private final Map<String, LongTurns.Turn> longest = new TreeMap<>();
  private String activity = "filling the state";
  private int requests;

  /** Creates a cluster of one node, without starting it. */
  CheckedCluster(Path directory) throws IOException {
    local = LocalCluster.of(1, Files.createDirectories(directory));
    founder = configure(local.nodes.getFirst());
  }

  /** The long election timeout keeps a slow machine from causing an election. */
  private TestNodeProcess configure(TestNodeProcess node) {
    node.argument("--timing", "wan").reportTurnsAbove("100ms");
    logs.add(new LongTurns(node));
    return node;
  }

  /** Copies the data of another cluster's only node, which is much faster than writing it again. */
  void copyDataOf(CheckedCluster other) throws IOException, InterruptedException {
    other.founder.signal("STOP");
    try {
      assertEquals(
          0, Tools.run("cp", "-a", other.founder.data.toString(), founder.data.toString()));
    } finally {
      other.founder.signal("CONT");
    }
  }

  /** Lets two nodes join, and waits until they are voters. */
  void growToThree(String token) throws IOException {
    begin("adding two members");
    Path tokenFile = Files.writeString(local.directory.resolve("token"), token);
    for (String id : List.of("n2", "n3")) {
      local.nodes.add(
          configure(local.joiner(id)).argument("--join-token-file", tokenFile.toString()));
    }
    local.startAll();
    Awaitility.await("three voters")
        .atMost(Duration.ofMillis(ANSWER_MILLIS))
        .until(
            () -> Curl.administrate(founder.data, "GET", "/v1/cluster", ""),
            page -> page.matches("(?s)(.*\"id\":\"n.\",\"role\":\"voter\"){3}.*"));
  }

  /** Judges the turns so far, and attributes later ones to {@code next}. */
  void begin(String next) throws IOException {
    for (LongTurns log : logs) {
      for (LongTurns.Turn turn : log.read(activity)) {
        System.out.println("Turn of " + turn);
        longest.merge(turn.thread(), turn, (a, b) -> a.millis() >= b.millis() ? a : b);
        if (turn.millis() > (turn.thread().equals("apply") ? ENTRY_MILLIS_MAX : TURN_MILLIS_MAX)) {
          fault("turn of " + turn);
        }
      }
    }
    activity = next;
  }

  /** Sends a request and checks its response. */
  Response send(BaseRequest base, Variant request, TestNodeProcess node, String token)
      throws IOException {
    begin(base + ", " + request.change());
    requests++;
    Response response = exchange(request, node, token, timeoutMillis(base, request));
    int status = response.status();
    if (status == SocketClient.WAITING && !base.mayWait()) {
      faultOfRequest("no answer");
    } else if (isBug(response) || status == 503 || status == 504) {
      faultOfRequest(response.toString());
    } else if (request.pastLimit() && status / 100 == 2) {
      faultOfRequest("accepted although it is past a limit");
    }
    return response;
  }

  private Response exchange(Variant request, TestNodeProcess node, String token, int millis) {
    if (request.method().equals(GrpcVariants.METHOD)) {
      return grpc.send(node, token, List.of(request), millis).getFirst();
    }
    try (SocketClient client = new SocketClient(node, token)) {
      client.send(request);
      return client.receive(millis);
    } catch (IOException e) {
      throw new AssertionError(activity + "\n" + local.logs(), e);
    }
  }

  static int timeoutMillis(BaseRequest base, Variant request) {
    boolean mustEnd =
        base.status() != SocketClient.WAITING && request.change().equals(Variant.UNCHANGED);
    return base.mayWait() && !mustEnd ? WAITING_MILLIS : ANSWER_MILLIS;
  }

  /** etcd itself answers 500 with code 2 to some ordinary requests, such as a late proclaim. */
  static boolean isBug(Response response) {
    return response.status() == 500 && !response.start().endsWith("\"code\":2}");
  }

  /** Checks that the first attempt of a base request has reached its object. */
  void expectStatus(BaseRequest base, Response first) {
    if (first.status() != base.status()) {
      faultOfRequest("expected status " + base.status() + ": " + first);
    }
  }

  void faultOfRequest(String fault) {
    fault(activity + ": " + fault);
  }

  void fault(String fault) {
    System.out.println("Fault: " + fault);
    faults.add(fault);
  }

  /** Prints the longest turn of each thread, and fails if there was any fault. */
  void assertNoFaults() throws IOException {
    Awaitility.await("the end of each long turn")
        .pollInSameThread()
        .atMost(Duration.ofMillis(ANSWER_MILLIS))
        .until(() -> {
          begin(activity);
          return logs.stream().noneMatch(LongTurns::isRunning);
        });
    longest
        .values()
        .forEach(turn -> System.out.println("Longest in " + requests + " requests: " + turn));
    for (TestNodeProcess node : local.nodes) {
      node.logText()
          .lines()
          .filter(line -> line.contains(" ERROR ") || line.contains("MemoryError"))
          .limit(5)
          .forEach(line -> fault(node.id + " logged: " + line));
    }
    assertEquals("", String.join("\n", faults));
  }

  @Override
  public void close() {
    grpc.close();
    local.close();
  }
}
