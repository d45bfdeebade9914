package io.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.bench.compare.Effort;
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
            "regions",
            "grpc",
            "libraries",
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
  void zeroTurnsAreRefusedBeforeANodeStarts() {
    assertEquals(2, line.execute("compare", "--turns", "0"));
    assertTrue(output.toString().contains("'0' is not a positive number"), output.toString());
  }
}
