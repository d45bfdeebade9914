package io.lockstep.system.clients.java;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Condition;
import io.lockstep.client.ConflictException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Election;
import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.LeaderObserver;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lease;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.PutOption;
import io.lockstep.client.Registration;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Updates of keys, observers of elections, and registrations. */
@ExtendWith(LockstepExtension.class)
@Timeout(120)
class RecipesIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  /** The client renews a lease with this ttl after 3 s. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(9);

  private final Lockstep client;
  private final KeyValues kv;

  RecipesIT(LockstepNode node) {
    client = Lockstep.builder().endpoints(node.endpoint()).timeout(LONG).build();
    kv = client.kv();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private KeyValue read(String key) {
    return kv.get(key).orElseThrow();
  }

  @Test
  void updateRunsAgainAfterEachKindOfConflict() {
    String key = "recipes/conflicts";
    List<Runnable> rivals =
        new ArrayList<>(
            List.of(
                () -> kv.put(key, "created", PutOption.ttl(LONG)),
                () -> kv.put(key, "changed", PutOption.ttl(LONG)),
                () -> kv.delete(key),
                () -> {}));
    List<String> seen = new ArrayList<>();

    String result =
        kv.withConsistency(Consistency.atRevision(1))
            .update(
                key,
                old -> {
                  seen.add(old.orElse("absent"));
                  rivals.removeFirst().run();
                  return "mine";
                });

    assertEquals(List.of("absent", "created", "changed", "absent"), seen);
    assertEquals(List.of("mine", "mine"), List.of(result, read(key).text()));
    assertThrows(ConflictException.class, () -> kv.put(key, "x", Condition.ifAbsent()));
  }

  @Test
  void updateKeepsTheLeaseAndTheContentTypeAndObeysItsGuard() throws Exception {
    String key = "recipes/kept";
    try (Lease lease = client.leases().grant(LONG)) {
      kv.put(key, "1", PutOption.lease(lease.id()), PutOption.contentType("application/json"));
      Grant grant = client.lock("recipes/guard").acquire(LONG);
      kv.update(key, old -> old.orElseThrow() + "2", Condition.ifHeld(grant));
      grant.close();

      assertThrows(
          GrantLostException.class, () -> kv.update(key, _ -> "3", Condition.ifHeld(grant)));
      assertThrows(
          IllegalArgumentException.class, () -> kv.update(key, _ -> "4", Condition.ifAbsent()));
      KeyValue stored = read(key);
      assertEquals(
          List.of("12", "application/json", lease.id()),
          List.of(stored.text(), stored.contentType(), stored.lease().orElseThrow()));
    }
  }

  @Test
  void observerReportsEachLeaderAndValueButNoVacancyWithinAHandOver() throws Exception {
    Election election = client.election("recipes/election");
    BlockingQueue<String> values = new LinkedBlockingQueue<>();
    LeaderObserver observer =
        election.observe(leader -> values.add(leader.map(Election.Leader::value).orElse("vacant")));
    assertEquals(Optional.empty(), observer.leader());
    assertEquals("vacant", values.take());

    Leadership first = election.value("a").campaign(LONG);
    first.proclaim("b");
    FutureTask<Leadership> second = new FutureTask<>(() -> election.value("c").campaign(LONG));
    Thread.startVirtualThread(second);
    await()
        .atMost(LONG)
        .until(() ->
            client.admin().elections("recipes/election").anyMatch(info -> info.candidates() == 1));
    try (LeaderObserver late = election.observe()) {
      assertEquals(election.leader(), late.leader());
      assertEquals("b", late.leader().orElseThrow().value());
    }
    first.close();
    second.get().close();
    try (Leadership third = election.value("d").campaign(LONG)) {
      assertThrows(GrantLostException.class, () -> second.get().proclaim("stale"));
      assertEquals(third.token(), election.leader().orElseThrow().token());
      assertEquals("d", election.leader().orElseThrow().value());
    }

    assertEquals(
        List.of("a", "b", "c", "vacant"),
        List.of(values.take(), values.take(), values.take(), values.take()));
    observer.close();
    assertFalse(observer.isConnected());
    assertEquals("closed", assertThrows(LockstepException.class, observer::leader).code());
  }

  @Test
  void registrationReturnsAfterItsLeaseIsRevokedOrItsKeyIsDeleted() throws Exception {
    String key = "recipes/servers/web1";
    try (PrefixCache directory = client.cache("recipes/servers/")) {
      Registration registration = client.register(key, "first", SHORT_TTL);
      assertTrue(registration.isRegistered());
      registration.update("second");

      client.http().call(ApiRequest.delete("/v1/leases/" + read(key).lease().orElseThrow()));
      await().atMost(LONG).until(() -> kv.get(key).isPresent());
      kv.delete(key);
      await().atMost(LONG).until(() -> kv.get(key).isPresent());
      assertTrue(directory.awaitRevision(read(key).modRevision(), LONG));
      assertEquals("second", directory.get(key).orElseThrow().text());

      registration.close();
      assertEquals(Optional.empty(), kv.get(key));
      assertFalse(registration.isRegistered());
      assertEquals(
          "closed", assertThrows(LockstepException.class, () -> registration.update("x")).code());
    }
  }

  @Test
  void registrationUpdatesOnANewLeaseAndSurvivesAValueThatIsTooLarge() {
    String key = "recipes/updated";
    try (Registration registration = client.register(key, "first", Duration.ofHours(1))) {
      client.http().call(ApiRequest.delete("/v1/leases/" + read(key).lease().orElseThrow()));
      registration.update("second");

      assertThrows(LockstepException.class, () -> registration.update("x".repeat(600_000)));
      await().atMost(LONG).until(registration::isRegistered);
      assertEquals("second", read(key).text());
    }
  }

  @Test
  void refusedRegistrationLeavesNoLease() {
    Duration ttl = Duration.ofSeconds(4321);

    assertThrows(LockstepException.class, () -> client.register("k".repeat(9000), "v", ttl));

    assertFalse(client.admin().leases().anyMatch(lease -> lease.ttl().equals(ttl)));
  }
}
