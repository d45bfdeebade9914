package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Election;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each language of the examples on the home page, "Elect a leader" and "Generate ids". */
@InGroup(Group.CLIENTS)
class TabbedExamplesIT {
  private static final String ELECT = "how-to/elect-a-leader.md";
  private static final String IDS = "how-to/generate-ids.md";

  private static LockstepNode node;
  private static Lockstep client;

  @TempDir Path folder;

  /** Other tests use the same names on the shared node. */
  @BeforeAll
  static void startNode() throws Exception {
    node = LockstepNode.start();
    client = node.connect();
  }

  @AfterAll
  static void stopNode() {
    client.close();
    node.close();
  }

  static List<Tab> locks() throws IOException {
    return Tab.of("README.md", "Take a lock");
  }

  static List<Tab> candidates() throws IOException {
    return Tab.of(ELECT, "Campaign");
  }

  static List<Tab> observers() throws IOException {
    return Tab.of(ELECT, "Follow the leader");
  }

  static List<Tab> generators() throws IOException {
    return Tab.of(IDS, "Take ids in blocks");
  }

  static List<Tab> layouts() throws IOException {
    return Tab.of(IDS, "Use a layout of your own");
  }

  @ParameterizedTest
  @MethodSource("generators")
  void generatorPrintsAnIdOfTheSequence(Tab tab) throws Exception {
    long before = client.ids().next("tickets");
    long id = printedNumber(tab);
    assertTrue(before < id && id < client.ids().next("tickets"), before + ", then " + id);
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void holderOfAWorkerIdPrintsAnIdWithItsTime(Tab tab) throws Exception {
    long before = System.currentTimeMillis();
    assertTrue(printedNumber(tab) >> 8 >= before);
  }

  private long printedNumber(Tab tab) throws Exception {
    try (Program program = start(tab)) {
      program.ok();
      return Long.parseLong(program.output().strip());
    }
  }

  @ParameterizedTest
  @MethodSource("locks")
  void holderWritesAndReleases(Tab tab) throws Exception {
    client.kv().delete("jobs/last");
    try (Program holder = start(tab)) {
      holder.ok();
    }
    assertEquals("done", client.kv().get("jobs/last").orElseThrow().text());
    assertEquals(List.of(), client.lock("backup").status().holders());
  }

  @ParameterizedTest
  @MethodSource("candidates")
  void leaderWritesAndResignsAtSigterm(Tab tab) throws Exception {
    Election election = client.election("planner");
    client.kv().delete("planner/plan");
    try (Program candidate = start(tab)) {
      candidate.awaitWhileAlive("plan", () -> client.kv().get("planner/plan").isPresent());
      Election.Leader leader = election.leader().orElseThrow();
      assertEquals("10.0.0.7:9000", leader.value());
      candidate.awaitOutput("leading with token " + leader.token());
      if (tab.isSpring()) {
        candidate.awaitOutput("job started");
        candidate.stop();
        Program.until("the resignation", () -> election.leader().isEmpty());
        assertTrue(candidate.isAlive(), "Spring still waits for its executor");
        Files.createFile(folder.resolve("exit"));
      } else {
        candidate.stop();
      }

      int status = candidate.awaitStatus();

      assertEquals(Optional.empty(), election.leader(), candidate.log());
      assertTrue(status == 0 || status == 143, status + " from " + candidate.log());
      assertFalse(candidate.errors().contains("Exception in thread"), candidate.log());
    }
  }

  @ParameterizedTest
  @MethodSource("observers")
  void observerPrintsEachLeader(Tab tab) throws Exception {
    try (Program observer = start(tab)) {
      for (String address : List.of("first:9000", "second:9000")) {
        try (Leadership _ = client.election("planner").value(address).campaign(Program.BOUND)) {
          observer.awaitOutput(address);
        }
      }
      observer.stop().awaitStatus();
    }
  }

  private Program start(Tab tab) throws Exception {
    Stream<String> unset =
        Stream.of("-uLOCKSTEP_CERTS", "-uLOCKSTEP_AUTH_TOKEN", "-uLOCKSTEP_AUTH_TOKEN_FILE");
    Stream<String> set =
        Stream.of(
            "LOCKSTEP_ENDPOINTS=" + node.endpoint(),
            "PATH=" + Tab.ROOT + "/bin:" + System.getenv("PATH"));
    List<String> arguments =
        Stream.concat(Stream.concat(unset, set), tab.build(folder).stream()).toList();
    return new Program(folder, Path.of("/usr/bin/env"), arguments);
  }
}
