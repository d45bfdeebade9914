package io.lockstep.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ScriptedNode.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that has seen a cluster from a restore or a recovery never uses its predecessor. */
class ReplacedClusterTest {
  private static final String OLD = "a".repeat(16) + "b".repeat(16);
  private static final String NEW = "c".repeat(16) + "a".repeat(16);
  private static final String OTHER = "d".repeat(32);
  private static final String PUT = "PUT /v1/kv/a";
  private static final Reply MISMATCH = Reply.problem(410, "cluster-mismatch", "not_applied");

  private final ScriptedNode first = new ScriptedNode();
  private final ScriptedNode second = new ScriptedNode();
  private final Api api =
      new Api(
          first.settings().endpoints(List.of(first.endpoint(), second.endpoint())).build(Map.of()));

  @AfterEach
  void stop() {
    api.close();
    first.close();
    second.close();
  }

  private static void serve(ScriptedNode node, String cluster, int epoch) {
    node.headers = Map.of("Lockstep-Cluster", cluster, "Lockstep-Epoch", "" + epoch);
    node.script =
        seen ->
            seen.line().contains("cluster=") && !seen.line().contains(cluster)
                ? MISMATCH
                : Reply.ok("{}");
    node.seen.clear();
  }

  private String get() {
    return api.call(Request.get("/v1/kv/a")).endpoint();
  }

  private String put() {
    return api.call(Request.put("/v1/kv/a")).endpoint();
  }

  private void see(String cluster, int epoch) {
    serve(first, cluster, epoch);
    get();
  }

  @Test
  void writesDemandNoClusterInEpochZeroOrBeforeTheFirstResponse() {
    put();
    assertEquals(List.of(PUT), first.lines());
    serve(first, OLD, 0);
    put();
    serve(first, OTHER, 0);
    put();
    assertEquals(List.of(PUT), first.lines());
  }

  @Test
  void readLeavesAPredecessorThatTheClientHasNeverSeen() {
    see(NEW, 1);
    serve(first, OLD, 0);
    serve(second, NEW, 1);
    assertEquals(second.endpoint(), get());
  }

  @Test
  void writeToThePredecessorIsNotAppliedAndTheErrorNamesTheRestart() {
    see(OLD, 0);
    see(OTHER, 1);
    for (ScriptedNode node : List.of(first, second)) {
      serve(node, OLD, 0);
      node.script = seen -> MISMATCH;
    }
    Request renewal = Request.post("/v1/leases/1:renew").retry(Retry.NEVER);
    LockstepException error = assertThrows(LockstepException.class, () -> api.call(renewal));
    assertEquals(Outcome.NOT_APPLIED, error.outcome());
    assertTrue(error.toString().contains("restart this program"), error.toString());
    assertEquals(List.of("POST /v1/leases/1:renew?cluster=" + OTHER), first.lines());
  }

  @Test
  void clusterWithALowerEpochIsAcceptedOnlyIfTheCurrentOneIsGone() {
    see(NEW, 1);
    serve(first, OTHER, 0);
    serve(second, NEW, 1);
    assertEquals(second.endpoint(), put());
    serve(second, OTHER, 0);
    assertEquals(second.endpoint(), put());
    assertEquals(PUT, second.lines().getLast());
  }

  @Test
  void unknownOutcomeInThePredecessorStaysUnknown() {
    see(OLD, 0);
    first.script = seen -> Reply.DROP;
    serve(second, NEW, 1);
    second.script = seen -> Reply.problem(412, "precondition-failed", "not_applied");
    assertEquals(Outcome.UNKNOWN, assertThrows(LockstepException.class, this::put).outcome());
  }

  @Test
  void openStreamOfThePredecessorEnds() throws Exception {
    serve(first, OLD, 0);
    first.script = seen -> new Reply(200, "{}\n{}\n", false);
    try (ResponseStream stream = api.open(Request.get("/v1/watch/a"))) {
      Duration silence = Duration.ofMinutes(1);
      stream.readLine(silence);
      see(NEW, 1);
      assertThrows(ClusterGuard.Replaced.class, () -> stream.readLine(silence));
    }
  }
}
