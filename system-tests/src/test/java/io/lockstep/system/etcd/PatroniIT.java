package io.lockstep.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.HttpWatchReader;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Unmodified Patroni keeps two PostgreSQL servers available, using the etcd gateway of three
 * Lockstep nodes. The test runs a switchover, and uses {@code kill -9} on Lockstep's leader, on the
 * primary and on all Lockstep nodes. No acknowledged row may be lost, and two primaries must never
 * accept writes at once. Lockstep enforces permissions: one Patroni has a password, and the other
 * one has a certificate.
 *
 * <p>{@code -Dpatroni.rounds=5} runs more rounds. {@code -Dpatroni.ttl=30 -Dpatroni.loopWait=10
 * -Dpatroni.retryTimeout=10} uses Patroni's default times. With {@code -Dpatroni.useProxies=true},
 * Patroni uses its configured nodes instead of those that Lockstep lists. The test prints how long
 * each failover took.
 */
@Isolated("with its shortest times, Patroni waits only one second for a response")
class PatroniIT {
  private static final int ROUNDS = Integer.getInteger("patroni.rounds", 1);
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String LEADER = "%2Fservice%2F" + PatroniNode.SCOPE + "%2Fleader";

  /** How much too early a lease may seem to end, because a read returns slightly old state. */
  private static final Duration EARLY_MAX = Duration.ofMillis(500);

  private final PatroniTimes times = PatroniTimes.ofProperties();
  private final AtomicLong numbers = new AtomicLong();
  private final Queue<RowWriter.Row> acknowledged = new ConcurrentLinkedQueue<>();
  private final List<PatroniNode> servers = new ArrayList<>();
  private final List<RowWriter> writers = new ArrayList<>();
  private LocalCluster lockstep;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    PatroniNode.requireAll();
    lockstep = PatroniAccess.startCluster(directory);
    Path given = PatroniNode.given(directory);
    for (String settings : PatroniAccess.settings(lockstep, given, times.useProxies())) {
      servers.add(new PatroniNode("pg" + (servers.size() + 1), settings, given));
    }
    for (PatroniNode server : servers) {
      server.start();
    }
    await("a server is primary", () -> servers.stream().anyMatch(server -> server.is("primary")));
    PatroniNode first = primary();
    other(first).await("synchronous", PATIENCE);
    first.configure(times);
    await("the leader key has the new TTL", () -> leadersTtlMillis() == times.ttl() * 1000L);
    RowWriter.ask(first, "CREATE TABLE rows (n bigint PRIMARY KEY, line text)");
  }

  @AfterEach
  void stop() throws Exception {
    writers.forEach(RowWriter::close);
    for (PatroniNode server : servers) {
      server.kill9();
    }
    if (lockstep != null) {
      lockstep.close();
    }
  }

  @Test
  void noRowIsLostAndThereIsAlwaysOnePrimary() throws Exception {
    servers.forEach(server -> writers.add(new RowWriter(server, numbers, acknowledged)));
    awaitMoreRows("the beginning");
    for (int round = 0; round < ROUNDS; round++) {
      switchover();
      lockstepsLeaderFalls();
      thePrimaryFalls();
      allOfLockstepFalls();
    }
    writers.forEach(RowWriter::close);
    SortedSet<Long> there = rows();
    List<Long> lost =
        acknowledged.stream().map(RowWriter.Row::number).filter(n -> !there.contains(n)).toList();
    assertEquals(List.of(), lost, "rows that were acknowledged and are not there");
    assertOnePrimary(List.copyOf(acknowledged));
    System.out.println("patroni: " + acknowledged.size() + " rows acknowledged, none lost");
  }

  /**
   * Reads the rows on the primary. A primary that could not renew its key may step down now; the
   * rows are then read from the next primary.
   */
  private SortedSet<Long> rows() {
    SortedSet<Long> there = new TreeSet<>();
    await(
        "a primary returns its rows",
        () -> {
          for (PatroniNode server : servers) {
            List<String> rows =
                server.is("primary") ? RowWriter.tryAsking(server, "SELECT n FROM rows") : null;
            if (rows != null) {
              rows.forEach(row -> there.add(Long.valueOf(row)));
              return true;
            }
          }
          return false;
        });
    return there;
  }

  private void switchover() throws Exception {
    PatroniNode old = primary();
    PatroniNode next = other(old);
    old.switchover(next);
    next.await("primary", PATIENCE);
    awaitMoreRows("a switchover");
  }

  private void lockstepsLeaderFalls() throws Exception {
    PatroniNode primary = primary();
    String before = timeline(primary);
    TestNodeProcess leader = lockstep.leader();
    leader.kill9();
    awaitMoreRows("the fall of Lockstep's leader");
    leader.start().awaitReady(PATIENCE);
    other(primary).await("synchronous", PATIENCE);
    assertEquals(before, timeline(primary), "the primary stayed who it was");
  }

  private void thePrimaryFalls() throws Exception {
    PatroniNode fallen = primary();
    TestNodeProcess asked = lockstep.leader();
    CompletableFuture<Long> end = leadersEnd(asked);
    long killed = System.nanoTime();
    fallen.kill9();
    // Append an entry, because the remaining time of a lease is computed as of the last entry.
    Kv.at(asked).write("now", "");
    long from = System.nanoTime();
    Http.Answer lease = Http.get(asked.uri("/v1/leases/" + leadersLease(asked)), PATIENCE);
    long left = lease.number("expires_in_ms") * 1_000_000;
    assertTrue(left > 0, () -> "the lease outlives its holder: " + lease);
    long ended = end.join();
    PatroniNode next = other(fallen);
    next.await("primary", PATIENCE);
    awaitMoreRows("the fall of the primary");
    System.out.printf(
        "patroni: failover, ttl %d s: the leader's key went %d ms after its lease's ttl, %d ms"
            + " after the kill; the first row came %d ms later%n",
        times.ttl(),
        (ended - from - left) / 1_000_000,
        (ended - killed) / 1_000_000,
        (firstRowOf(next, ended) - ended) / 1_000_000);
    assertTrue(ended >= from + left - EARLY_MAX.toNanos(), "a lease never ends before its time");
    fallen.start();
    fallen.await("synchronous", PATIENCE);
  }

  private void allOfLockstepFalls() throws Exception {
    for (TestNodeProcess node : lockstep.nodes) {
      node.kill9();
    }
    lockstep.startAll();
    awaitMoreRows("the fall of all of Lockstep");
    // A primary that could not renew its key in time may still step down after these rows.
    await(
        "a primary has a synchronous standby",
        () -> servers.stream().anyMatch(one -> one.is("primary") && other(one).is("synchronous")));
  }

  /** Returns a future that completes when Patroni's leader key is gone. */
  private static CompletableFuture<Long> leadersEnd(TestNodeProcess node) throws IOException {
    long from = Http.get(node.uri("/v1/kv/" + LEADER), PATIENCE).number("mod_revision") + 1;
    HttpWatchReader watch = new HttpWatchReader(node, LEADER, from, (int) PATIENCE.toMillis());
    return CompletableFuture.supplyAsync(
        () -> {
          try (watch) {
            HttpWatchReader.Line line = watch.next();
            while (line != null && !line.toString().contains("expire")) {
              line = watch.next();
            }
            return System.nanoTime();
          } catch (IOException e) {
            throw new AssertionError("the watch ended", e);
          }
        },
        Executors.newVirtualThreadPerTaskExecutor());
  }

  /** The TTL of the lease of Patroni's leader key; 0 if there is no such key. */
  private long leadersTtlMillis() {
    TestNodeProcess node = lockstep.leader();
    Http.Answer key = Http.get(node.uri("/v1/kv/" + LEADER), PATIENCE);
    Http.Answer lease =
        key.status() == 200 ? Http.get(node.uri("/v1/leases/" + key.text("lease")), PATIENCE) : key;
    return lease.status() == 200 ? lease.number("ttl_ms") : 0;
  }

  private static String leadersLease(TestNodeProcess node) {
    return Http.get(node.uri("/v1/kv/" + LEADER), PATIENCE).text("lease");
  }

  private long firstRowOf(PatroniNode server, long since) {
    return acknowledged.stream()
        .filter(row -> row.server().equals(server.name) && row.end() > since)
        .mapToLong(RowWriter.Row::end)
        .min()
        .orElseThrow();
  }

  private PatroniNode primary() {
    return servers.stream()
        .filter(server -> server.is("primary"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no primary\n" + logs()));
  }

  private PatroniNode other(PatroniNode server) {
    return server == servers.getFirst() ? servers.getLast() : servers.getFirst();
  }

  private static String timeline(PatroniNode server) throws Exception {
    return RowWriter.ask(server, "SELECT " + RowWriter.TIMELINE).getFirst();
  }

  /** Waits for a condition. A timeout reports the logs of Patroni and Lockstep. */
  private void await(String name, Callable<Boolean> condition) {
    try {
      Awaitility.await(name).atMost(PATIENCE).pollInterval(PatroniNode.LOOK).until(condition);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError(late.getMessage() + "\n" + logs(), late);
    }
  }

  /** Waits for more acknowledged rows that were sent after this call. */
  private void awaitMoreRows(String after) {
    long now = System.nanoTime();
    await(
        "rows after " + after,
        () -> acknowledged.stream().filter(row -> row.begin() > now).count() >= 20);
  }

  /**
   * Checks the timelines of PostgreSQL: each promotion begins a new one on one server. After a row
   * of a later timeline was acknowledged, no server accepts rows in an earlier one.
   */
  private static void assertOnePrimary(List<RowWriter.Row> rows) {
    SortedMap<String, String> primaries = new TreeMap<>();
    for (RowWriter.Row row : rows) {
      String other = primaries.putIfAbsent(row.timeline(), row.server());
      assertTrue(other == null || other.equals(row.server()), () -> "two primaries: " + row);
    }
    List<RowWriter.Row> byBegin = new ArrayList<>(rows);
    byBegin.sort(Comparator.comparingLong(RowWriter.Row::begin));
    List<RowWriter.Row> byEnd = new ArrayList<>(rows);
    byEnd.sort(Comparator.comparingLong(RowWriter.Row::end));
    String latest = "";
    int ended = 0;
    for (RowWriter.Row row : byBegin) {
      for (; byEnd.get(ended).end() < row.begin(); ended++) {
        String timeline = byEnd.get(ended).timeline();
        latest = timeline.compareTo(latest) > 0 ? timeline : latest;
      }
      String before = latest;
      assertTrue(row.timeline().compareTo(before) >= 0, () -> row + " came after one of " + before);
    }
  }

  private String logs() {
    return servers.stream().map(PatroniNode::logTail).collect(Collectors.joining("\n"))
        + "\n"
        + lockstep.logs();
  }
}
