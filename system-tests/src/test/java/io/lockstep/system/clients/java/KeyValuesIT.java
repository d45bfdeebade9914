package io.lockstep.system.clients.java;

import static io.lockstep.client.Comparison.Operator.EQUAL;
import static io.lockstep.client.Comparison.Operator.GREATER;
import static io.lockstep.client.Comparison.Operator.LESS;
import static io.lockstep.client.Comparison.Operator.NOT_EQUAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Addition;
import io.lockstep.client.Bytes;
import io.lockstep.client.Comparison;
import io.lockstep.client.Condition;
import io.lockstep.client.Consistency;
import io.lockstep.client.FixedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.History;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Lease;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Page;
import io.lockstep.client.PutOption;
import io.lockstep.client.Revert;
import io.lockstep.client.Stamp;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.client.TransactionResult;
import io.lockstep.junit.LockstepExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
@Isolated("it expects that only it changes the shared node")
class KeyValuesIT {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Lockstep ls;
  private final KeyValues kv;

  KeyValuesIT(Lockstep ls) {
    this.ls = ls;
    this.kv = ls.kv();
  }

  @Test
  void historyHasStampsAndARevertRestoresAnEarlierState() {
    long good = kv.put("kv/undo/a", "1");
    KeyValue first = kv.get("kv/undo/a").orElseThrow();
    Stamp stamp = first.stamp().orElseThrow();
    assertEquals(Optional.of("anonymous"), stamp.author());
    assertEquals(
        List.of(first), kv.withConsistency(Consistency.atTime(stamp.time())).list("kv/undo/"));
    assertEquals(List.of(), kv.previewRevert("kv/undo/", stamp.time()).differences());
    kv.put("kv/undo/a", "2");
    long last = kv.put("kv/undo/b", "2");

    History history = kv.history("kv/undo/").prefix();
    History.Result since = history.since(good).read(2);
    assertFalse(since.more());
    assertEquals(Optional.of(first), since.entries().getFirst().change().previous());
    History.Result newest = history.since(stamp.time().minusMillis(1)).newestFirst().read(1);
    assertTrue(newest.more());
    assertEquals(last, newest.entries().getFirst().revision());

    Revert revert = kv.previewRevert("kv/undo/", good);
    assertEquals(1, revert.count(Revert.Action.DELETE));
    assertEquals(Optional.of(first), revert.differences().getFirst().target());
    assertEquals(revert.apply(), kv.get("kv/undo/a").orElseThrow().modRevision());
    assertEquals(List.of("1"), kv.list("kv/undo/").stream().map(KeyValue::text).toList());
    assertEquals("keys-changed", assertThrows(LockstepException.class, revert::apply).code());
  }

  @Test
  void keyIsWrittenReadAndDeleted() {
    long created = kv.put("kv/plain", "one");
    long modified = kv.put("kv/plain", "{}", PutOption.contentType("application/json"));

    KeyValue found = kv.get("kv/plain").orElseThrow();
    assertEquals(
        new KeyValue(
            Bytes.of("kv/plain"),
            Bytes.of("{}"),
            "application/json",
            created,
            modified,
            2,
            Optional.empty(),
            found.stamp()),
        found);
    assertTrue(kv.delete("kv/plain"));
    assertFalse(kv.delete("kv/plain"));
    assertEquals(Optional.empty(), kv.get("kv/plain"));
    KeyValues past = kv.withConsistency(Consistency.atRevision(created));
    assertEquals("one", past.get("kv/plain").orElseThrow().text());
  }

  @Test
  void unusualKeysAndValuesStayUnchangedInPagesOfOneKey() {
    List<Bytes> keys = new ArrayList<>();
    for (String name :
        List.of("", "..", "../x", "/", "a:add", "%41", "a b+c", "?#&=", "\0\r\n", "é😀")) {
      keys.add(Bytes.of("kv/odd/" + name));
    }
    keys.add(Bytes.of(new byte[] {'k', 'v', '/', 'o', 'd', 'd', '/', (byte) 0xfe, (byte) 0xfb}));
    keys.add(Bytes.of(new byte[] {'k', 'v', '/', 'o', 'd', 'd', '/', (byte) 0xff}));
    keys.sort(null);
    for (Bytes key : keys) {
      kv.put(key, key);
      assertEquals(key, kv.get(key).orElseThrow().value());
      assertEquals(key, kv.txn(Transaction.of(Step.get(key))).get(0).orElseThrow().key());
    }

    List<Bytes> listed = new ArrayList<>();
    for (var page = Optional.of(kv.page("kv/odd/", 1));
        page.isPresent();
        page = page.get().next()) {
      listed.add(page.get().items().getFirst().key());
    }
    assertEquals(keys, listed);
    assertEquals(keys.size(), kv.deletePrefix("kv/odd/"));
    kv.put("kv/empty", "");
    assertEquals("", kv.get("kv/empty").orElseThrow().text());
  }

  @Test
  void laterPagesShowTheRevisionOfTheFirst() {
    kv.put("kv/pages/a", "1");
    long revision = kv.put("kv/pages/b", "1");
    for (Consistency consistency :
        List.of(
            Consistency.stale(),
            Consistency.minRevision(revision),
            Consistency.maxStaleness(LONG),
            Consistency.atRevision(revision))) {
      kv.put("kv/pages/b", "1");
      Page first = kv.withConsistency(consistency).page("kv/pages/", 1);
      kv.put("kv/pages/b", "2");

      Page second = first.next().orElseThrow();
      assertEquals(2, first.count());
      assertEquals("1", second.items().getFirst().text());
      assertEquals(first.revision(), second.revision());
      assertEquals(Optional.empty(), second.next());
    }
  }

  @Test
  void listReadsMoreThanOnePage() {
    String value = "x".repeat(400_000);
    IntStream.range(0, 6).forEach(i -> kv.put("kv/large/" + i, value));

    assertTrue(kv.page("kv/large/", 10).items().size() < 6);
    assertEquals(6, kv.list("kv/large/").size());
    assertEquals(kv.list("kv/large/"), kv.listAsync("kv/large/").join());
    assertEquals(6, kv.deletePrefixAsync("kv/large/").join());
  }

  @Test
  void writeWithFalseConditionIsRefused() {
    assertRefused("key-missing", () -> kv.put("kv/if", "0", Condition.ifPresent()));
    long revision = kv.put("kv/if", "1", Condition.ifAbsent());
    assertRefused("key-exists", () -> kv.put("kv/if", "2", Condition.ifAbsent()));
    assertEquals(6, kv.add("kv/if", 5, Condition.ifRevision(revision)));
    assertRefused("revision-mismatch", () -> kv.delete("kv/if", Condition.ifRevision(revision)));
    assertEquals("6", kv.get("kv/if").orElseThrow().text());
  }

  @Test
  void counterStaysWithinItsBounds() {
    assertEquals(OptionalLong.of(2), kv.addWithin("kv/seats", 2, 0, 2));
    assertEquals(OptionalLong.empty(), kv.addWithin("kv/seats", 1, 0, 2));
    Transaction take = Transaction.of(Step.addWithin("kv/seats", -2, 0, Long.MAX_VALUE));
    assertEquals(0, kv.txn(take).counter(0));
    assertEquals("out-of-bounds", assertThrows(LockstepException.class, () -> kv.txn(take)).code());
  }

  @Test
  void additionGivesANewCounterItsTtl() {
    assertEquals(1, kv.add("kv/rate/plain", 1, LONG));
    assertEquals(OptionalLong.of(1), kv.addWithin("kv/rate/bounded", 1, 0, 1, LONG));
    assertEquals(OptionalLong.empty(), kv.addWithin("kv/rate/bounded", 1, 0, 1, LONG));
    kv.txn(Transaction.of(Step.addWithin("kv/rate/step", 1, 0, 1, LONG)));
    assertEquals(3, kv.list("kv/rate/").stream().filter(key -> key.lease().isPresent()).count());
  }

  @Test
  void refusedAdditionSaysWhenTheWindowEnds() {
    assertEquals(new Addition(true, 1, Optional.empty()), kv.tryAdd("kv/window", 1, 0, 1, LONG));
    Addition refused = kv.tryAdd("kv/window", 1, 0, 1, LONG);
    assertFalse(refused.isAdded());
    assertEquals(1, refused.value());
    Duration rest = refused.expiresIn().orElseThrow();
    assertTrue(rest.isPositive() && rest.compareTo(LONG) <= 0, rest::toString);
  }

  @Test
  void numberComparesAsANumberAlsoBeyond53Bits() {
    kv.add("kv/large", Long.MAX_VALUE);
    Comparison.Subject large = Comparison.key("kv/large");
    Transaction compare =
        Transaction.when(
            large.value(Comparison.Operator.GREATER, Long.MAX_VALUE - 1),
            large.value(Comparison.Operator.GREATER, 99));
    assertTrue(kv.txn(compare.then(Step.get("kv/large"))).succeeded());
  }

  @Test
  void fixedLockIsExtendedAndReleasedAfterADelay() throws InterruptedException {
    FixedLock lock = ls.lock("fixed").tryAcquireFor(LONG).orElseThrow();
    assertEquals(Optional.empty(), ls.lock("fixed").tryAcquireFor(LONG));
    assertTrue(lock.extend(Duration.ofHours(1)));
    assertThrows(LockstepException.class, () -> lock.extend(Duration.ofMillis(1)));
    assertTrue(lock.remaining().compareTo(LONG) > 0);

    assertTrue(lock.releaseAfter(LONG));
    assertFalse(lock.extend(LONG));
    kv.put("kv/fixed", "still held", Condition.ifLock("fixed", lock.token()));
    assertTrue(lock.releaseAfter(Duration.ofNanos(1)));
    try (Grant next = ls.lock("fixed").ttl(LONG).acquire(Duration.ofSeconds(60))) {
      assertTrue(next.token() > lock.token());
    }
    assertTrue(lock.release());
  }

  @Test
  void eachKindOfGrantGuardsWritesUntilItsRelease() {
    assertGuards(ls.election("kv/election").tryCampaign().orElseThrow());
    assertGuards(ls.semaphore("kv/semaphore", 2).tryAcquire().orElseThrow());
    assertGuards(ls.once("kv/once", "today").claim());
    assertGuards(ls.lock("kv/shared").shared().tryAcquire().orElseThrow());
    assertGuards(ls.lock("kv/lock, a;b", "kv/other").tryAcquire().orElseThrow());
  }

  @Test
  void keysEndWithTheirLease() {
    try (Lease lease = ls.leases().grant(LONG)) {
      kv.put("kv/leased", "1", PutOption.lease(lease.id()));
      kv.put("kv/leased", "2", PutOption.keepLease());
      assertEquals(Optional.of(lease.id()), kv.get("kv/leased").orElseThrow().lease());
    }
    assertFalse(kv.touch("kv/leased"));
    kv.put("kv/ttl", "1", PutOption.ttl(LONG));
    assertTrue(kv.touch("kv/ttl"));
  }

  @Test
  void concurrentAsynchronousAddsAreEachAppliedOnce() {
    List<CompletableFuture<Long>> sums =
        IntStream.range(0, 200).mapToObj(i -> kv.addAsync("kv/sum:x", 1)).toList();

    assertEquals(200, sums.stream().map(CompletableFuture::join).distinct().count());
    assertEquals(Long.MAX_VALUE, kv.add("kv/sum:x", Long.MAX_VALUE - 200));
  }

  @Test
  void asynchronousCallsReportAbsenceAndErrorsAsBlockingOnesDo() {
    assertEquals(Optional.empty(), kv.getAsync("kv/none").join());
    assertFalse(kv.deleteAsync("kv/none").join());
    assertFalse(kv.touchAsync("kv/none").join());
    CompletableFuture<Long> put = kv.putAsync("kv/none", "x", Condition.ifPresent());
    Throwable cause = assertThrows(CompletionException.class, put::join).getCause();
    assertEquals("key-missing", assertInstanceOf(LockstepException.class, cause).code());
  }

  @Test
  void transactionRunsOneBranchAndReturnsItsResults() {
    Transaction create =
        Transaction.when(Comparison.prefix("kv/txn/").isAbsent())
            .then(
                Step.put("kv/txn/a", "x", PutOption.ttl(LONG), PutOption.contentType("text/csv")),
                Step.add("kv/txn/n", 7),
                Step.list("kv/txn/", 1),
                Step.delete("kv/txn/none"));

    TransactionResult first = kv.txn(create);
    assertTrue(first.succeeded());
    assertEquals(7, first.counter(1));
    assertEquals(List.of(Bytes.of("kv/txn/a")), first.list(2).stream().map(KeyValue::key).toList());
    assertEquals("x", first.list(2).getFirst().text());
    assertEquals(kv.get("kv/txn/a").orElseThrow().lease(), first.list(2).getFirst().lease());
    assertEquals("text/csv", first.list(2).getFirst().contentType());
    assertEquals(first.revision(), first.list(2).getFirst().modRevision());
    assertTrue(first.hasMore(2));
    assertEquals(0, first.deleted(3));
    assertThrows(IllegalArgumentException.class, () -> first.get(1));

    assertFalse(kv.txn(create).succeeded());
    TransactionResult second =
        kv.txnAsync(create.otherwise(Step.deletePrefix("kv/txn/", 5), Step.get("kv/txn/a"))).join();
    assertFalse(second.succeeded());
    assertEquals(2, second.deleted(0));
    assertEquals(Optional.empty(), second.get(1));
  }

  @Test
  void comparisonsHoldOnlyForTheStoredState() {
    try (Lease lease = ls.leases().grant(LONG)) {
      long created = kv.put("kv/compared", "a");
      long modified = kv.put("kv/compared", "b", PutOption.lease(lease.id()));
      Comparison.Subject key = Comparison.key("kv/compared");

      for (Comparison holds :
          List.of(
              key.exists(),
              Comparison.prefix("kv/compar").exists(),
              key.createRevision(EQUAL, created),
              key.modRevision(GREATER, created),
              key.version(LESS, 3),
              key.value(NOT_EQUAL, "a"),
              key.hasLease(lease.id()),
              Comparison.leaseAlive(lease.id()))) {
        assertTrue(kv.txn(Transaction.when(holds)).succeeded(), holds::toString);
      }
      for (Comparison fails :
          List.of(
              key.isAbsent(),
              key.createRevision(EQUAL, modified),
              key.modRevision(LESS, modified),
              key.version(GREATER, 2),
              key.value(EQUAL, "a"))) {
        assertFalse(kv.txn(Transaction.when(fails)).succeeded(), fails::toString);
      }
    }
  }

  @Test
  void invalidInputIsRefusedWithItsCause() {
    assertRefused("key-length", () -> kv.get(""));
    assertRefused("key-length", () -> kv.put("k".repeat(8193), ""));
    assertRefused("value-too-large", () -> kv.put("kv/huge", "x".repeat(600_000)));
    assertRefused("prefix-is-everything", () -> kv.deletePrefix(""));
    assertThrows(IllegalArgumentException.class, () -> Step.put("a", "b", Condition.ifAbsent()));
    assertThrows(IllegalArgumentException.class, () -> PutOption.contentType("a\r\nb: c"));
    assertThrows(IllegalArgumentException.class, () -> kv.get("\ud800"));
  }

  private void assertGuards(Grant grant) {
    Transaction held = Transaction.when(Comparison.held(grant));
    try (grant) {
      Condition byToken =
          switch (grant.kind()) {
            case LOCK -> Condition.ifLock(grant.name(), grant.token());
            case ELECTION -> Condition.ifLeader(grant.name(), grant.token());
            case SEMAPHORE -> Condition.ifPermit(grant.name(), grant.token());
            case ONCE -> Condition.ifClaim(grant.name(), grant.token());
            case SHARD -> throw new IllegalArgumentException("ShardsIT tests the guards of shards");
          };
      kv.put("kv/guarded", "held", Condition.ifHeld(grant), byToken);
      assertTrue(kv.txn(held).succeeded());
    }
    assertRefused("stale-token", () -> kv.put("kv/guarded", "late", Condition.ifHeld(grant)));
    assertRefused(
        "stale-token",
        () -> kv.txn(Transaction.of(Step.delete("kv/guarded")), Condition.ifHeld(grant)));
    assertFalse(kv.txn(held).succeeded());
    assertEquals("held", kv.get("kv/guarded").orElseThrow().text());
  }

  private static void assertRefused(String code, Executable call) {
    LockstepException error = assertThrows(LockstepException.class, call);
    assertEquals(code, error.code(), error::getMessage);
    assertEquals(Outcome.NOT_APPLIED, error.outcome());
  }
}
