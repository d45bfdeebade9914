package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.LinkProxy;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the holders in sh and Ruby of {@code examples} side by side, each with a lock of its own.
 */
@InGroup(Group.PLATFORMS)
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(3)
class HttpHoldersIT {
  private static final List<String> SCRIPTS = List.of("hold-lock.sh", "hold_lock.rb");
  private static final int TTL = 24;

  /** A step takes at least a second, so these steps need a renewal. */
  private static final int LONGER_THAN_THE_TTL = TTL + 4;

  private static final int ENDLESS = 1_000_000;

  private record Holder(String script, Program program) {}

  @TempDir Path folder;

  private final List<Holder> started = new ArrayList<>();
  private FaultyCluster cluster;
  private String prefix;

  /** A node that no test harms. */
  private TestNodeProcess healthy;

  @BeforeEach
  void chooseNames(FaultyCluster shared) {
    Tools.require("jq", "jq");
    Tools.require("ruby", "ruby");
    cluster = shared;
    prefix = folder.getFileName().toString();
    healthy = cluster.local.except(cluster.leader()).getLast();
  }

  @AfterEach
  void endHolders() {
    started.forEach(holder -> holder.program().close());
  }

  @Test
  void loserDoesNoWorkAndLeavesTheRivalsLock() throws Exception {
    for (String script : SCRIPTS) {
      long token = acquire(script, "{\"ttl\":\"1h\"}").number("token");

      Holder loser = start(script, 1, 1, healthy.clientPort);

      assertEquals(75, loser.program().awaitStatus(), loser.program().log());
      assertEquals("", loser.program().output());
      assertEquals(404, progress(loser).status());
      assertEquals(200, post(lock(script) + ":release", "{\"token\":" + token + "}").status());
      assertEquals(List.of("released"), endings(loser));
    }
  }

  @Test
  void waiterWorksAfterAWaitThatIsLongerThanItsTtl() throws Exception {
    SCRIPTS.forEach(script -> acquire(script, "{\"ttl\":\"" + (TTL + 4) + "s\"}"));

    for (Holder waiter : startBoth(2, 60, healthy.clientPort)) {
      assertFinishes(waiter, 2);
      assertEquals(List.of("expired", "released"), endings(waiter));
    }
  }

  @Test
  void holderKeepsItsLockWhenTheLeaderIsKilled() throws Exception {
    TestNodeProcess leader = cluster.leader();
    List<Holder> holders = startBoth(LONGER_THAN_THE_TTL, 0, portsFrom(leader));
    holders.forEach(this::queueRivalBehind);

    leader.kill9();

    for (Holder holder : holders) {
      assertSurvivesTheFailureOf(leader, holder);
    }
    leader.start();
  }

  @Test
  void holderKeepsItsLockWhenItsNodeIsFrozen() throws Exception {
    TestNodeProcess leader = cluster.leader();
    List<Holder> holders = startBoth(LONGER_THAN_THE_TTL, 0, portsFrom(leader));
    holders.forEach(this::queueRivalBehind);

    leader.signal("STOP");
    try {
      for (Holder holder : holders) {
        assertSurvivesTheFailureOf(leader, holder);
      }
    } finally {
      leader.signal("CONT");
    }
  }

  @Test
  void cutOffHolderStopsBeforeTheRivalGetsTheLock() throws Exception {
    try (LinkProxy link = LinkProxy.to(healthy.clientPort)) {
      List<Holder> holders = startBoth(ENDLESS, 0, link.port());
      holders.forEach(this::queueRivalBehind);

      link.hold();

      // Each round reads the locks first, so a holder that is silent afterwards was late.
      Program.until(
          "the rivals' grants",
          () -> {
            List<Holder> replaced = holders.stream().filter(this::isReplaced).toList();
            for (Holder holder : replaced) {
              assertTrue(holder.program().errors().contains("in doubt"), holder.program().log());
            }
            return replaced.equals(holders);
          });
      link.heal();
      for (Holder holder : holders) {
        assertEquals(76, holder.program().awaitStatus(), holder.program().log());
        assertTrue(isReplaced(holder), "the late release leaves the rival's lock");
      }
    }
  }

  @Test
  void retryGetsTheGrantWhoseResponseWasLost() throws Exception {
    try (LinkProxy link = LinkProxy.to(healthy.clientPort)) {
      link.hold(LinkProxy.Way.FROM_TARGET);

      for (Holder holder : startBoth(1, 0, link.port(), healthy.clientPort)) {
        assertFinishes(holder, 1);
        assertEquals(List.of("released"), endings(holder));
      }
    }
  }

  @Test
  void holderStopsAfterAForcedRelease() throws Exception {
    for (Holder holder : startBoth(ENDLESS, 0, healthy.clientPort)) {
      awaitFirstWrite(holder);

      send("DELETE", lock(holder.script()) + "?force=true&reason=test", "");

      assertEquals(76, holder.program().awaitStatus(), holder.program().log());
      assertTrue(holder.program().errors().contains("the lock is lost"), holder.program().log());
    }
  }

  @Test
  void holderReleasesAtSigterm() throws Exception {
    for (Holder holder : startBoth(ENDLESS, 0, healthy.clientPort)) {
      awaitFirstWrite(holder);

      assertEquals(143, holder.program().stop().awaitStatus(), holder.program().log());
      assertEquals(List.of("released"), endings(holder));
    }
  }

  private void assertSurvivesTheFailureOf(TestNodeProcess node, Holder holder) throws Exception {
    assertFinishes(holder, LONGER_THAN_THE_TTL);
    String errors = holder.program().errors();
    assertTrue(errors.contains(":" + node.clientPort + " has failed"), errors);
    assertEquals(List.of("released"), endings(holder));
    assertTrue(isReplaced(holder));
  }

  private void assertFinishes(Holder holder, int steps) throws Exception {
    assertEquals(steps, holder.program().ok().lines().count());
    assertEquals(String.valueOf(steps), progress(holder).text("value"));
    assertEquals(steps, progress(holder).number("version"), "each write is applied once");
  }

  private void awaitFirstWrite(Holder holder) {
    holder.program().awaitWhileAlive("write", () -> progress(holder).status() == 200);
  }

  private void queueRivalBehind(Holder holder) {
    awaitFirstWrite(holder);
    String ticket = "{\"ttl\":\"1h\",\"owner\":\"rival\",\"keep\":true,\"queue_ttl\":\"1h\"}";
    assertEquals(202, acquire(holder.script(), ticket).status());
  }

  private boolean isReplaced(Holder holder) {
    return send("GET", lock(holder.script()), "").textOr("owner", "").equals("rival");
  }

  private List<String> endings(Holder holder) {
    return send("GET", lock(holder.script()) + "?history", "").json().findValuesAsText("end");
  }

  private Http.Answer progress(Holder holder) {
    return send("GET", "/v1/kv/" + encodedName(holder.script()) + "/progress", "");
  }

  private Http.Answer acquire(String script, String body) {
    return post(lock(script) + ":acquire", body);
  }

  private Http.Answer post(String path, String body) {
    return send("POST", path, body);
  }

  private Http.Answer send(String method, String path, String body) {
    return Http.send(
        method,
        healthy.uri(path),
        body,
        Program.BOUND,
        "Request-Timeout",
        "60s",
        "Idempotency-Key",
        UUID.randomUUID().toString());
  }

  private String lock(String script) {
    return "/v1/locks/" + encodedName(script);
  }

  /** The name has each character that an encoder can get wrong. */
  private String name(String script) {
    return prefix + "/a b+c:d;" + script;
  }

  private String encodedName(String script) {
    return prefix + "/a%20b%2Bc%3Ad%3B" + script;
  }

  private int[] portsFrom(TestNodeProcess first) {
    return Stream.concat(Stream.of(first), cluster.local.except(first).stream())
        .mapToInt(node -> node.clientPort)
        .toArray();
  }

  private List<Holder> startBoth(int steps, int wait, int... ports) throws IOException {
    List<Holder> holders = new ArrayList<>();
    for (String script : SCRIPTS) {
      holders.add(start(script, steps, wait, ports));
    }
    return holders;
  }

  private Holder start(String script, int steps, int wait, int... ports) throws IOException {
    String endpoints =
        Arrays.stream(ports)
            .mapToObj(port -> "http://127.0.0.1:" + port)
            .collect(Collectors.joining(","));
    List<String> arguments =
        List.of(
            "LOCKSTEP_ENDPOINTS=" + endpoints,
            "TTL=" + TTL,
            "WAIT=" + wait,
            Tab.ROOT.resolve("examples").resolve(script).toString(),
            name(script),
            String.valueOf(steps));
    started.add(new Holder(script, new Program(folder, Path.of("/usr/bin/env"), arguments)));
    return started.getLast();
  }
}
