package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.apply.UndoSteps;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Contract (Writes and transactions): the undo of one revision. */
class ContractUndoTest {
  private final TestMachine cluster = TestMachine.newest();

  private long write(Command... commands) {
    for (Command command : commands) {
      cluster.apply(Result.Success.class, command);
    }
    return cluster.revision();
  }

  private static Command putAll(String value, List<String> keys) {
    List<Operation> puts = new ArrayList<>();
    keys.forEach(key ->
        puts.add(new Operation.Put(b(key), b(value), "text/plain", new LeaseBinding.Detach())));
    return new Command.Txn(new Transaction(List.of(), puts, null), List.of());
  }

  @Test
  void undoCoversAllKeysOfItsRevisionAndNoOthers() {
    write(put("config/schema", "1"), put("flags/other", "1"));
    long bad = write(putAll("2", List.of("config/schema", "flags/a", "flags/b")));
    long latest = write(put("flags/other", "3"));

    assertEquals(new Reverted(0, 1, 2, 0), cluster.apply(new Command.Undo(bad)));
    assertEquals(latest + 1, cluster.revision());
    assertEquals("1", cluster.value("config/schema"));
    assertNull(cluster.value("flags/a"));
    assertEquals("3", cluster.value("flags/other"));

    assertEquals(new Reverted(2, 1, 0, 0), cluster.apply(new Command.Undo(latest + 1)));
    assertEquals("2", cluster.value("flags/b"));
  }

  @Test
  void laterPutDeleteOrCreationOfOneKeyFailsTheWholeUndo() {
    for (Command later : List.of(put("b", "1"), delete("b"))) {
      long revision = write(putAll("1", List.of("a", "b")));
      long latest = write(later);
      assertEquals(new Failure.KeysChanged(b("b")), cluster.apply(new Command.Undo(revision)));
      assertEquals(latest, cluster.revision());
    }
    long deleted = write(delete("a"));
    write(put("a", "1"));
    assertEquals(new Failure.KeysChanged(b("a")), cluster.apply(new Command.Undo(deleted)));
  }

  @Test
  void keyOfAnEndedLeaseDoesNotReturn() {
    LeaseId lease = cluster.lease(60_000);
    long ended = write(put("instance", "up", lease), new Command.LeaseRevoke(lease));
    assertEquals(new Reverted(0, 0, 0, 1), cluster.apply(new Command.Undo(ended)));
    assertNull(cluster.value("instance"));
  }

  @Test
  void clientNeedsAllKeysAndLearnsNoHiddenName() {
    long hidden = write(putAll("1", List.of("own/a", "secret")));
    long readOnly = write(putAll("1", List.of("own/b", "shared")));
    long own = write(put("own/c", "1"));
    LeaseUsers users = new LeaseUsers(cluster);
    users.role(
        "app",
        new Permission(ObjectKind.KEY, KeyRange.prefix(b("own/")), true, true, false),
        new Permission(ObjectKind.KEY, KeyRange.prefix(b("shared")), true, false, false));
    users.user("ann", List.of("app"));
    users.change(new AccessChange.SetMode(AuthMode.ENFORCE));

    assertEquals(
        new Failure.Forbidden(Need.on(ObjectKind.KEY, Verb.READ)),
        users.apply("ann", new Command.Undo(hidden)));
    assertEquals(
        new Failure.Forbidden(Need.onKey(Verb.WRITE, b("shared"))),
        users.apply("ann", new Command.Undo(readOnly)));
    assertEquals("1", cluster.value("own/b"));
    assertEquals(new Reverted(0, 0, 1, 0), users.apply("ann", new Command.Undo(own)));
  }

  @Test
  void largestUndoFitsTheWorkBudgetAndALargerOneIsRefused() {
    for (int i = 0; i < 10_000; i += 250) {
      write(putAll("1", IntStream.range(i, i + 250).mapToObj(n -> "many/" + n).toList()));
    }
    Command deleteAll = new Command.DeletePrefix(b("many/"), 0, List.of());
    assertEquals(new Reverted(10_000, 0, 0, 0), cluster.apply(new Command.Undo(write(deleteAll))));
    long larger = write(put("many/more", "1"), deleteAll);
    assertEquals(new Failure.RevertTooLarge(10_000), cluster.apply(new Command.Undo(larger)));
  }

  /** Puts 25,000 keys, deletes them, and returns the revision of the delete. */
  private long deleteMany() {
    for (int i = 100_000; i < 125_000; i += 250) {
      write(putAll("1", IntStream.range(i, i + 250).mapToObj(n -> "many/" + n).toList()));
    }
    return write(new Command.DeletePrefix(b("many/"), 0, List.of()));
  }

  private Result step(long revision, int from) {
    cluster.after(60_000).tick();
    cluster.apply(cluster.view().compaction());
    return cluster.apply(new Command.Undo(revision, from));
  }

  @Test
  void stepsSkipChangedKeysAndARepetitionContinuesThem() {
    long deleted = deleteMany();
    write(put("many/100007", "newer"));

    assertEquals(new Reverted(9_999, 0, 0, 1, 10_000), step(deleted, 0));
    assertEquals(new Reverted(0, 0, 0, 1, 10_000), step(deleted, 0));
    assertEquals(new Reverted(10_000, 0, 0, 0, 20_000), step(deleted, 10_000));
    assertEquals(new Reverted(5_000, 0, 0, 0), step(deleted, 20_000));
    assertEquals(new Reverted(0, 0, 0, 0), step(deleted, Integer.MAX_VALUE));
    assertEquals(25_000, cluster.view().metrics().keys());
    assertEquals("newer", cluster.value("many/100007"));
  }

  @Test
  void stepEndsBeforeSixteenMebibytes() {
    for (int i = 10; i < 50; i++) {
      write(put("large/" + i, "x".repeat(500_000)));
    }
    long deleted = write(new Command.DeletePrefix(b("large/"), 0, List.of()));

    assertEquals(new Reverted(33, 0, 0, 0, 33), step(deleted, 0));
    assertEquals(new Reverted(7, 0, 0, 0), step(deleted, 33));
  }

  @Test
  void deleteAboveTheShareOfTheHistoryStaysForAnHourAndNoBudgetStopsItsUndo() {
    cluster.setLimit(Limit.QUOTA_BYTES, 20 << 20);
    long deleted = deleteMany();
    Map<QuotaLimit, Long> tiny = Map.of(QuotaLimit.HISTORY_BYTES, 10_000L);
    write(new Command.SetQuota(new Quota(QuotaSubject.prefix(b("many/")), new TreeMap<>(tiny))));

    for (int from = 0; from < 25_000; from += 10_000) {
      assertInstanceOf(Reverted.class, step(deleted, from));
    }
    assertEquals(25_000, cluster.view().metrics().keys());
    write(put("many/next", "1"));
    assertEquals(deleted - 1, cluster.view().compaction().revision());
    assertEquals(deleted, cluster.view().at(cluster.now + 3_600_000).compaction().revision());
  }

  @Test
  void stepThatWouldPushItsRevisionOutIsRefusedUntilTheQuotaIsRaised() {
    cluster.setLimit(Limit.QUOTA_BYTES, 13 << 20);
    long deleted = deleteMany();

    assertInstanceOf(Reverted.class, step(deleted, 0));
    assertInstanceOf(Failure.QuotaExceeded.class, step(deleted, 10_000));
    cluster.setLimit(Limit.QUOTA_BYTES, 20 << 20);
    assertEquals(new Reverted(10_000, 0, 0, 0, 20_000), step(deleted, 10_000));
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 0", "0, 0, 3500000", "0, 40, 0", "200, 0, 0"})
  void allStepsPassWithTheQuotaThatThePreviewNames(int earlierPuts, int laterPuts, long ageMillis) {
    cluster.setLimit(Limit.QUOTA_BYTES, 1 << 30);
    String large = "x".repeat(200_000);
    IntStream.range(0, earlierPuts).forEach(i -> write(put("other/" + i % 100, large)));
    long deleted = deleteMany();
    IntStream.range(0, laterPuts).forEach(_ -> write(put("busy", large)));
    cluster.after(ageMillis).tick();
    long record = KeyRecord.weightBytes(b("many/100000"), b("1"), "text/plain");
    long history = 25_000 * 100 + 3 * UndoSteps.STEP_BYTES;
    cluster.setLimit(
        Limit.QUOTA_BYTES, cluster.view().quotaToUndo(deleted, 25_000 * record, history));

    for (int from = 0; from < 25_000; from += 10_000) {
      assertInstanceOf(Reverted.class, step(deleted, from));
    }
  }
}
