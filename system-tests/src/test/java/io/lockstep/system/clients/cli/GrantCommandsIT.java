package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Main;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LockstepExtension.class)
class GrantCommandsIT {
  private final String endpoint;
  private final Lockstep client;

  GrantCommandsIT(LockstepNode node, Lockstep client) {
    this.endpoint = node.endpoint();
    this.client = client;
  }

  @Test
  void locksListsEachHolderWithTheOldestFirst() {
    try (Grant old = client.lock("gc-list/z").shared().tryAcquire().orElseThrow()) {
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      while (lines("locks", "--prefix", "gc-list/", "--held-over", "1100ms").size() < 2) {
        assertTrue(System.nanoTime() < deadline, "the lock does not age");
      }
      try (Grant young = client.lock("gc-list/a\033").tryAcquire().orElseThrow()) {
        assertLinesMatch(
            List.of(
                "NAME +HELD +EXPIRES +OWNER +USER +TOKEN +WAITERS +MODE",
                "gc-list/z .* " + old.token() + " +0 +shared",
                "gc-list/a.u001b .* " + young.token() + " +0 +exclusive"),
            lines("locks", "--prefix", "gc-list/", "--stale"));
        assertEquals(1, lines("locks", "--prefix", "gc-list/", "--waiting").size());
        Json list = run("locks", "--prefix", "gc-list/", "-o", "json").json();
        assertEquals("gc-list/z", list.list("items").get(0).text("name"));
      }
    }
  }

  @Test
  void electionsAndSemaphoresShowTheirHolders() throws InterruptedException {
    try (Leadership leader = client.election("gc-kinds").campaign(Duration.ZERO);
        Grant permits = client.semaphore("gc-kinds", 5).permits(2).tryAcquire().orElseThrow()) {
      leader.proclaim("db1:80");
      assertLinesMatch(
          List.of("NAME .* VALUE", "gc-kinds .* " + leader.token() + " +0 +db1:80"),
          lines("elections", "--prefix", "gc-kinds"));
      assertLinesMatch(
          List.of("NAME .* PERMITS", "gc-kinds .* " + permits.token() + " +0 +2 .2 of 5 in use."),
          lines("semaphores", "--prefix", "gc-kinds"));
    }
  }

  @Test
  void releaseNeedsForceAReasonAndTheRightToken() {
    Grant grant = client.lock("gc-force").tryAcquire().orElseThrow();
    assertTrue(run("locks", "release", "gc-force", "--reason", "x").failed(2).contains("--force"));
    assertTrue(run("locks", "release", "gc-force", "--force").failed(2).contains("--reason"));
    run(
            "locks",
            "release",
            "gc-force",
            "--force",
            "--reason",
            "x",
            "--token=" + (grant.token() + 1))
        .failed(1);
    assertEquals(
        List.of("Took 'gc-force' from 1 holder."),
        lines(
            "locks",
            "release",
            "gc-force",
            "--force",
            "--reason",
            "a & b",
            "--token=" + grant.token()));
    assertEquals("grant-lost", assertThrows(LockstepException.class, grant::close).code());
    assertTrue(
        run("watch", "gc-force", "--kind", "lock", "--from=" + grant.token(), "--count", "2")
            .ok()
            .contains("reason=a & b"));
  }

  @Test
  void forcedReleaseTakesOneSharedHolderByItsLease() {
    Grant writer = client.lock("gc-shared").tryAcquire().orElseThrow();
    Json reader = Json.object().put("mode", "shared").put("keep", true).put("ttl", "1h");
    for (int i = 0; i < 3; i++) {
      client.http().call(ApiRequest.post("/v1/locks/gc-shared:acquire").body(reader));
    }
    writer.close();
    Json holder = run("locks", "show", "gc-shared", "-o", "json").json().list("holders").getFirst();
    String token = "--token=" + holder.number("token");
    String lease = "--lease=" + holder.text("lease");

    assertEquals(
        List.of("Took 'gc-shared' from 1 holder."),
        lines("locks", "release", "gc-shared", "--force", "--reason=x", lease));
    String error =
        run("locks", "release", "gc-shared", "--force", "--reason=x", token, lease).failed(1);
    assertTrue(error.contains("and the lease " + holder.text("lease")), error);
  }

  @Test
  void leaseIsListedShownAndEndsWithItsKey() {
    String id = run("lease", "grant", "--ttl", "1h", "--label", "gc-host=db1").ok().strip();
    run("kv", "put", "gc-leased", "up", "--lease", id).ok();
    String row = id + " +1h +\\S+ +1 +gc-host=db1 +- +- +key gc-leased";
    assertLinesMatch(List.of("ID .*", row), lines("lease", "list", "--label", "gc-host"));
    assertLinesMatch(
        List.of("ID .*", row, "  holds the key gc-leased"), lines("lease", "show", id));
    assertEquals(3_600_000, run("lease", "renew", id, "-o", "json").json().number("ttl_ms"));
    run("lease", "revoke", id).ok();
    run("kv", "get", "gc-leased").failed(1);
    run("lease", "renew", id).failed(1);
  }

  @Test
  void keepAliveRenewsAgainAndReportsTheEndOfTheLease() {
    String id = run("lease", "grant", "--ttl", "10s").ok().strip();
    OutputStream revokeAfterFirstRenewal =
        new OutputStream() {
          @Override
          public void write(int ignored) {
            write(new byte[1], 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            run("lease", "revoke", id).ok();
          }
        };
    Invocation invocation =
        new Invocation(
            Map.of("LOCKSTEP_ENDPOINTS", endpoint),
            InputStream.nullInputStream(),
            revokeAfterFirstRenewal,
            OutputStream.nullOutputStream(),
            false,
            false);
    assertEquals(76, Main.run(invocation, "lease", "renew", id, "--keep-alive"));
  }

  @Test
  void idsAreConsecutiveAndRise() {
    assertEquals(List.of("1", "2", "3"), lines("id", "next", "gc-ids", "--count", "3"));
    assertTrue(Long.parseLong(run("id", "next", "gc-ids", "-o", "json").json().text("first")) > 3);
  }

  @Test
  void sequenceIsSetReadAndListed() {
    assertEquals(1, run("id", "get", "gc-set/a").status());
    assertEquals(ExitStatus.USAGE, run("id", "set", "gc-set/a").status());
    run("id", "set", "gc-set/a", "--next", "5000000001").ok();
    run("id", "set", "gc-set/a", "--max", "9999999999").ok();
    assertEquals(
        "{\"name\":\"gc-set/a\",\"reserved_below\":\"5000000001\",\"max\":\"9999999999\","
            + "\"state\":\"active\"}",
        run("id", "get", "gc-set/a", "-o", "json").json().toString());
    List<String> list = lines("id", "list", "gc-set/");
    assertEquals(2, list.size(), list::toString);
    assertTrue(
        list.get(1).matches("gc-set/a +active +5000000001 +9999999999 +50%.*"), list::toString);
    assertEquals(List.of("5000000001"), lines("id", "next", "gc-set/a"));
  }

  private List<String> lines(String... arguments) {
    return run(arguments).ok().lines().toList();
  }

  private CliRun run(String... arguments) {
    return CliRun.of(endpoint, arguments);
  }
}
