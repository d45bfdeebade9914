package io.lockstep.system.server.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import io.lockstep.system.faults.History;
import io.lockstep.system.faults.RecordedKv;
import io.lockstep.system.faults.RegisterClient;
import io.lockstep.system.harness.FaultyCluster;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Kv;
import io.lockstep.system.harness.SharedCluster;
import io.lockstep.system.harness.TestNodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Contract (Durability and availability): two data centers without a connection both withdraw 100
 * from a balance of 1000. The balance is 900 afterwards, and never 800.
 */
@ExtendWith(SharedCluster.class)
@SharedCluster.Nodes(5)
class PartitionedAccountIT {
  private static final String[] SOON = {"Request-Timeout", "2s"};

  /**
   * Contract (Durability and availability): writes resume within two election timeouts of at most 1
   * s. On a busy machine it may take twice as long.
   */
  private static final Duration FAILOVER = Duration.ofSeconds(4);

  private final History history = new History();
  private final Map<String, Long> firstAskedAt = new ConcurrentHashMap<>();
  private final Set<String> decided = ConcurrentHashMap.newKeySet();

  @Test
  void theMinorityWithdrawsNothingAndReturnsNoBalance(FaultyCluster cluster) throws Exception {
    TestNodeProcess leader = cluster.leader();
    List<TestNodeProcess> here = new ArrayList<>(List.of(leader));
    here.add(cluster.some(1, cluster.local.except(leader)).getFirst());
    List<TestNodeProcess> there = new ArrayList<>(cluster.nodes);
    there.removeAll(here);
    Account account = new Account("balance/two-parts", leader);
    cluster.split(here, there);
    CompletableFuture<Duration> election = RecordedKv.later(() -> awaitAnother(leader, there));
    // The old leader does not know yet that it is cut off. It must detect that before it answers.
    assertNoAnswer(Kv.at(leader).get(account.key));
    Http.Answer lost = account.withdraw(leader, "atm-1");
    assertNoAnswer(lost);
    Duration without = election.get(60, TimeUnit.SECONDS);
    assertTrue(without.compareTo(FAILOVER) < 0, () -> "without a leader for " + without);
    Http.Answer withdrawn = account.awaitWithdrawal(there.getFirst());
    assertNoAnswer(Kv.at(leader).get(account.key, SOON));
    assertNoAnswer(account.withdraw(here.getLast(), "atm-2"));
    assertOldBalanceIsLabelled(leader, account.key);
    cluster.healLinks();
    cluster.awaitReady();
    account.assertOneWithdrawal(cluster.nodes);
    Http.Answer retried = account.withdraw(leader, "atm-1");
    assertEquals(412, retried.status(), "decided once: " + retried);
    assertEquals(412, account.withdraw(there.getLast(), "atm-1").status(), "and told again");
    assertEquals(withdrawn.number("mod_revision"), retried.number("mod_revision"));
    assertEquals(412, account.withdraw(there.getLast(), "atm-2").status());
    account.assertOneWithdrawal(cluster.nodes);
    RecordedKv.check(history, leader, account.key, account.opened);
    cluster.local.awaitEqualHashes();
  }

  @Test
  void threePartsWithoutAMajorityWriteNothing(FaultyCluster cluster) throws Exception {
    Account account = new Account("balance/three-parts", cluster.nodes.getFirst());
    List<TestNodeProcess> order = cluster.some(5, cluster.nodes);
    List<TestNodeProcess> one = order.subList(0, 2);
    List<TestNodeProcess> two = order.subList(2, 4);
    List<TestNodeProcess> three = order.subList(4, 5);
    cluster.split(one, two);
    cluster.split(one, three);
    cluster.split(two, three);
    List<CompletableFuture<Http.Answer>> withdrawals = new ArrayList<>();
    for (TestNodeProcess node : cluster.nodes) {
      withdrawals.add(RecordedKv.later(() -> account.withdraw(node, "atm-of-" + node.id)));
    }
    for (CompletableFuture<Http.Answer> withdrawal : withdrawals) {
      assertNoAnswer(withdrawal.get(30, TimeUnit.SECONDS));
    }
    cluster.healLinks();
    cluster.awaitReady();
    // Any of the earlier withdrawals may still be committed, but only one can succeed.
    List<Integer> statuses = new ArrayList<>();
    for (TestNodeProcess node : cluster.nodes) {
      statuses.add(account.withdraw(node, "atm-of-" + node.id).status());
    }
    statuses.sort(null);
    assertEquals(List.of(200, 412, 412, 412, 412), statuses);
    account.assertOneWithdrawal(cluster.nodes);
    RecordedKv.check(history, cluster.nodes.getFirst(), account.key, account.opened);
    cluster.local.awaitEqualHashes();
  }

  /**
   * An account with a balance of 1000. Each withdrawal takes 100 if nobody else has changed the
   * balance.
   */
  private final class Account {
    final String key;
    final long opened;

    Account(String key, TestNodeProcess at) {
      this.key = key;
      this.opened = RecordedKv.at(at, history).write(key, "1000");
    }

    /** Withdraws with a request id, so that retries withdraw only once. */
    Http.Answer withdraw(TestNodeProcess at, String request) {
      String id = key + "-" + request;
      long invoked = firstAskedAt.computeIfAbsent(id, none -> System.nanoTime());
      Http.Answer answer =
          Kv.at(at).compareAndSet(key, opened, "900", SOON[0], SOON[1], "Idempotency-Key", id);
      Call call = new Call.Put(key, "900", new Condition.RevisionIs(opened));
      Response response = RegisterClient.response(call, answer);
      if (response != null && decided.add(id)) {
        history.add(Operation.answered(id, call, response, invoked, System.nanoTime()));
      }
      return answer;
    }

    Http.Answer awaitWithdrawal(TestNodeProcess at) {
      List<Http.Answer> answers = new ArrayList<>();
      Awaitility.await("the majority goes on")
          .atMost(30, TimeUnit.SECONDS)
          .until(() -> {
            answers.add(withdraw(at, "branch"));
            return answers.getLast().status() == 200;
          });
      return answers.getLast();
    }

    /**
     * Checks the number of withdrawals by the version of the key, because each writes the same
     * balance.
     */
    void assertOneWithdrawal(List<TestNodeProcess> nodes) {
      for (TestNodeProcess node : nodes) {
        Http.Answer read = RecordedKv.at(node, history).get(key);
        assertEquals("900", read.text("value"), () -> node.id + " " + read);
        assertEquals(2, read.number("version"), () -> node.id + " " + read);
      }
    }
  }

  /** The time until one of these nodes reports another leader. */
  private static Duration awaitAnother(TestNodeProcess leader, List<TestNodeProcess> nodes) {
    long begin = System.nanoTime();
    Awaitility.await("another leader")
        .atMost(30, TimeUnit.SECONDS)
        .pollInterval(Duration.ofMillis(20))
        .until(() ->
            nodes.stream()
                .map(node -> Http.get(node.uri("/v1/cluster"), FAILOVER).textOr("leader", ""))
                .anyMatch(known -> !known.isEmpty() && !known.equals(leader.id)));
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  /**
   * Negative control: a stale read returns the old balance with its age. A read with a limit for
   * the age fails.
   */
  private static void assertOldBalanceIsLabelled(TestNodeProcess at, String key) {
    Http.Answer stale = Kv.at(at).get(key + "?consistency=stale");
    assertEquals("1000", stale.text("value"), stale::toString);
    assertTrue(stale.header("Lockstep-Staleness-Ms") > 1_000, stale::toString);
    Http.Answer bounded = Kv.at(at).get(key + "?max_staleness=1s");
    assertEquals(503, bounded.status(), bounded::toString);
    assertEquals("too-stale", bounded.text("code"));
  }

  /** Checks that the node answers 503 or 504, with no value and no claim of success. */
  private static void assertNoAnswer(Http.Answer answer) {
    assertTrue(answer.status() == 503 || answer.status() == 504, answer::toString);
    assertNotEquals("applied", answer.text("outcome"));
    assertTrue(answer.textOr("value", "").isEmpty(), answer::toString);
  }
}
