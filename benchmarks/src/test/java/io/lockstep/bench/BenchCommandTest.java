package io.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.compare.Effort;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Lockstep;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchCommandTest {
  private final StringWriter output = new StringWriter();
  private final CommandLine line =
      BenchCommand.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output));

  @Test
  void withoutASubcommandItListsThemAll() {
    assertEquals(0, line.execute());
    for (String name :
        List.of(
            "compare",
            "sweep",
            "remote",
            "regions",
            "fleet",
            "grpc",
            "jobs",
            "expiry",
            "ids",
            "join",
            "shards",
            "overhead",
            "growth")) {
      assertTrue(output.toString().contains("\n  " + name + " "), name);
    }
  }

  @Test
  void optionsOverrideTheQuickSizes() {
    line.parseArgs("compare", "--turns", "7", "--quick", "--keys", "2000");
    CompareCommand compare = line.getSubcommands().get("compare").getCommand();
    Effort quick = Effort.QUICK;
    assertEquals(
        new Effort(quick.warmup(), 7, quick.seconds(), quick.rounds(), 2_000, quick.leases()),
        compare.effort());
  }

  @Test
  void aRoundTripPastTheLimitIsRefusedBeforeANodeStarts() {
    assertEquals(2, line.execute("regions", "--round-trip", "301"));
    assertTrue(output.toString().contains("at most 300"), output.toString());
  }

  @Test
  void observersWithTlsOrWithoutAPortAreRefusedBeforeANodeStarts() {
    assertEquals(2, line.execute("fleet", "--kinds=plain,grpc", "--observers=1"));
    assertEquals(2, line.execute("fleet", "--kinds=plain", "--observers=8"));
    assertTrue(output.toString().contains("0 to 7, and needs --kinds plain"), output.toString());
  }

  @Test
  void tlsWithARowOfAnotherClientIsRefusedBeforeANodeStarts() {
    assertEquals(2, line.execute("compare", "--tls", "--only", "java_locks,put"));
    assertTrue(output.toString().contains("with --tls, choose only among"), output.toString());
  }

  @Test
  void zeroTurnsAreRefusedBeforeANodeStarts() {
    assertEquals(2, line.execute("compare", "--turns", "0"));
    assertTrue(output.toString().contains("'0' is not a positive number"), output.toString());
  }

  @Test
  @InGroup(Group.CLIENTS)
  void remoteLoadsARunningNodeAndLeavesOnlyTheKeysOfOthers() {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
        Lockstep client = Lockstep.connect("http://127.0.0.1:" + node.port())) {
      long before = client.kv().put("lockstep-bench/0", "kept");
      String endpoints = "--endpoints=http://127.0.0.1:" + node.port();
      assertEquals(
          0, line.execute("remote", endpoints, "--threads=3", "--seconds=1"), output::toString);
      assertTrue(output.toString().contains("| Lock cycles, one lock | 3 |"), output::toString);
      assertTrue(node.coordinator.view().revision() > before + 16, "each thread has written");
      assertEquals(
          List.of(before),
          client.kv().list("lockstep-bench/").stream().map(KeyValue::modRevision).toList());
    }
  }

  @Test
  void remoteLoadsNoClusterThatTheUserHasNotNamed() {
    assertEquals(2, line.execute("remote"));
    assertEquals(2, line.execute("remote", "--endpoints=,"), output::toString);
  }
}
