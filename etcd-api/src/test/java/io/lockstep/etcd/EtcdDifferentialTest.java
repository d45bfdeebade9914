package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.gateway.GrpcProxy;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Request;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same random requests to a real etcd and to a Lockstep node, and requires equal
 * responses. {@code -Detcd.sequences=10000} sends more requests, and {@code -Detcd.seed=7} sends
 * different ones. {@code -Detcd.record=file} writes the file that {@link EtcdTranscriptTest} reads.
 */
@Timeout(3_600)
class EtcdDifferentialTest {
  static final int REQUESTS = 40;
  private static final long SEED = Long.getLong("etcd.seed", 1);
  private static final int SEQUENCES = Integer.getInteger("etcd.sequences", 20);
  private static final @Nullable String RECORD = System.getProperty("etcd.record");
  private static final Pattern HEADER = Pattern.compile("\"header\":\\{\"revision\":\"(\\d+)\"");

  private static final Pattern COMPACTED = Pattern.compile("\"revision\":(\\d+)");

  private static final String DUPLICATE = "duplicate key given in txn request";

  @TempDir private Path directory;
  private final List<String> transcript = new ArrayList<>();
  private final List<EtcdRequest> script = EtcdScript.requests();
  private int endedByDeviation;

  /** etcd 3.4 loses the deletions of exactly the revision that it compacts. */
  private boolean keepsCompactedDeletions;

  @InGroup(Group.ETCD)
  @Test
  void bothServersReturnTheSameResponses() throws Exception {
    Assumptions.assumeTrue(RealEtcd.installed(), "needs etcd (Debian package etcd-server)");
    try (RealEtcd etcd = RealEtcd.start(directory);
        TestNode node = node()) {
      compareAll(new EtcdSide(etcd.client()), new EtcdSide(node.client()), SEQUENCES);
      if (RECORD != null) {
        Files.write(Path.of(RECORD), transcript);
      }
    }
  }

  @InGroup(Group.SERVER)
  @Test
  void bothServersReturnTheSameResponsesOverGrpc() throws Exception {
    Assumptions.assumeTrue(Files.isExecutable(RealEtcd.BINARY_3_5), "needs etcd 3.5");
    try (RealEtcd etcd = RealEtcd.start(RealEtcd.BINARY_3_5, directory);
        TestNode node = node();
        GrpcProxy toEtcd = new GrpcProxy(etcd.port());
        GrpcProxy toNode = new GrpcProxy(node.port())) {
      keepsCompactedDeletions = true;
      // This request has two faults, and etcd 3.5 and 3.4 report different ones.
      script.remove(new EtcdRequest("/v3/auth/role/grant", "{}"));
      compareAll(new EtcdSide(toEtcd.client()), new EtcdSide(toNode.client()), SEQUENCES / 2);
      assertEquals(transportStatuses(etcd.port()), transportStatuses(node.port()));
    }
  }

  /** The statuses of calls that the gRPC transport answers by itself. */
  private static List<GrpcClient.Status> transportStatuses(int port) {
    String range = "/etcdserverpb.KV/Range";
    String health = "/grpc.health.v1.Health/Check";
    RangeRequest empty = RangeRequest.getDefaultInstance();
    try (GrpcClient grpc = new GrpcClient(port)) {
      return Stream.of(
              grpc.call("/etcdserverpb.KV/RangeStream", empty),
              grpc.call("/other.Service/Range", empty),
              grpc.start(range).sendBytes(new byte[] {1, 0, 0, 0, 0}).end(),
              grpc.start(range).sendBytes(new byte[] {0, 0, 32, 0, 1}).end(),
              grpc.call(health, HealthCheckRequest.getDefaultInstance()),
              grpc.call(health, HealthCheckRequest.newBuilder().setService("other").build()))
          .map(GrpcClient.Call::status)
          .toList();
    }
  }

  private void compareAll(EtcdSide expected, EtcdSide actual, int sequences) throws Exception {
    transcript.addAll(compare(0, expected, actual));
    for (long seed = SEED; seed < SEED + sequences; seed++) {
      transcript.addAll(compare(seed, expected, actual));
    }
    System.out.printf(
        "etcd: %d sequences from seed %d, %d of them ended early by a known deviation%n",
        sequences, SEED, endedByDeviation);
    assertTrue(
        endedByDeviation <= 1 + sequences / 4,
        "sequences that a known deviation ended: " + endedByDeviation);
  }

  private List<String> compare(long seed, EtcdSide expected, EtcdSide actual) throws Exception {
    expected.begin(seed);
    actual.begin(seed);
    EtcdRequests requests = new EtcdRequests(seed);
    List<String> history = new ArrayList<>();
    long compacted = 0;
    for (int i = 0; i < (seed == 0 ? script.size() : REQUESTS); i++) {
      EtcdRequest request = seed == 0 ? script.get(i) : requests.next();
      String expectedResponse = expected.call(request);
      history.add("> " + (request.raw() ? "raw " : "") + request.path() + " " + request.body());
      history.add("< " + expectedResponse);
      String actualResponse = actual.call(request);
      if (actualResponse.contains(DUPLICATE) && !expectedResponse.contains(DUPLICATE)) {
        // etcd does not detect some overlaps within a transaction: docs/etcd-compatibility.md.
        endedByDeviation++;
        history.removeLast();
        history.removeLast();
        return finish(seed, expected, actual, history);
      }
      assertEquals(
          expectedResponse,
          actualResponse,
          () -> "seed " + seed + ", after\n" + String.join("\n", history));
      requests.noteRevision(revisionIn(expectedResponse));
      compacted = Math.max(compacted, compactedBy(request, expectedResponse));
    }
    long from = Math.max(1, requests.revision() - seed % 20);
    if (keepsCompactedDeletions && compacted > 0) {
      compareWatches(seed, compacted, expected, actual, history);
    }
    from += from == compacted ? 1 : 0;
    compareWatches(seed, from, expected, actual, history);
    return finish(seed, expected, actual, history);
  }

  private static void compareWatches(
      long seed, long from, EtcdSide expected, EtcdSide actual, List<String> history)
      throws Exception {
    EtcdWatchAsked watch = EtcdWatchAsked.of(seed);
    assertEquals(
        expected.changesFrom(from, watch),
        actual.changesFrom(from, watch),
        () ->
            "seed "
                + seed
                + ", watched: "
                + watch.body(from)
                + ", after\n"
                + String.join("\n", history));
  }

  /** Returns the revision that a request has compacted, or 0. */
  private static long compactedBy(EtcdRequest request, String response) {
    Matcher revision = COMPACTED.matcher(request.body());
    boolean succeeded = request.path().endsWith("/compaction") && response.startsWith("200");
    return succeeded && revision.find() ? Long.parseLong(revision.group(1)) : 0;
  }

  private static List<String> finish(
      long seed, EtcdSide expected, EtcdSide actual, List<String> history) throws Exception {
    expected.end();
    actual.end();
    history.addFirst("# " + seed);
    return history;
  }

  /** Returns the revision in a response, or 0 if it has none. */
  static long revisionIn(String response) {
    Matcher header = HEADER.matcher(response);
    return header.find() ? Long.parseLong(header.group(1)) : 0;
  }

  /**
   * Starts a node that keeps no minimum of past revisions, so that it compacts as much as a client
   * requests, like etcd.
   */
  static TestNode node() {
    TestNode node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    Waiting.until("limits are set", () -> node.coordinator.view().limits().quotaBytes() > 0);
    Limits limits = node.coordinator.view().limits();
    node.coordinator.submit(
        new Request("test", null, new Command.SetLimits(withoutMinimumHistory(limits))),
        System.nanoTime() + 5_000_000_000L,
        answer -> {});
    Waiting.until(
        "limits are set", () -> node.coordinator.view().limits().historyRevisionsMin() == 0);
    return node;
  }

  private static Limits withoutMinimumHistory(Limits old) {
    return RecordCopy.of(old)
        .with(Limits::historyRevisionsMin, 0)
        .with(Limits::historyMillisMax, Long.MAX_VALUE >> 24)
        .build();
  }
}
