package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Revert;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.KeyDifferences;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contract (Writes and transactions): reverts. */
class ContractRevertTest {
  private final TestMachine cluster = TestMachine.newest();

  private Result revertTo(long revision) {
    return cluster.apply(new Revert(b("app/"), revision, cluster.revision()));
  }

  private long write(Command... commands) {
    for (Command command : commands) {
      cluster.apply(Result.Success.class, command);
    }
    return cluster.revision();
  }

  @Test
  void revertRestoresThePrefixInOneRevisionAndCanBeReverted() {
    long good = write(put("app/a", "1"), put("app/b", "1"), put("app/same", "1"), put("x", "1"));
    write(put("app/a", "2"), delete("app/b"), put("app/c", "2"));
    long bad = write(put("app/same", "1"), put("x", "2"));

    assertEquals(new Reverted(1, 1, 1, 0), revertTo(good));
    assertEquals(bad + 1, cluster.revision());
    assertEquals(3, cluster.events(bad + 1).size());
    assertEquals("1", cluster.value("app/a"));
    assertEquals("1", cluster.value("app/b"));
    assertNull(cluster.value("app/c"));
    assertEquals("2", cluster.value("x"));

    assertEquals(new Reverted(0, 0, 0, 0), revertTo(good));
    assertEquals(bad + 1, cluster.revision());
    assertEquals(new Reverted(1, 1, 1, 0), revertTo(bad));
    assertEquals("2", cluster.value("app/c"));
  }

  @Test
  void putCreationOrDeletionAfterThePreviewFailsTheRevert() {
    long good = write(put("app/a", "1"));
    for (Command later : List.of(put("app/b", "1"), put("app/b", "1"), delete("app/b"))) {
      long preview = write(put("app/a", "2"));
      write(later);
      assertEquals(
          new Failure.KeysChanged(b("app/b")), cluster.apply(new Revert(b("app/"), good, preview)));
    }
    long preview = cluster.revision();
    write(put("apq", "1"));
    assertEquals(new Reverted(0, 1, 0, 0), cluster.apply(new Revert(b("app/"), good, preview)));
  }

  @Test
  void keysReturnToLiveLeasesAndThoseOfEndedLeasesAreSkipped() {
    LeaseId alive = cluster.lease(60_000);
    LeaseId ended = cluster.lease(60_000);
    long good = write(put("app/alive", "1", alive), put("app/ended", "1", ended));
    write(delete("app/alive"), new Command.LeaseRevoke(ended));

    assertEquals(new Reverted(1, 0, 0, 1), revertTo(good));
    assertEquals(alive, cluster.view().get(b("app/alive")).meta().lease());
    assertNull(cluster.value("app/ended"));
  }

  @Test
  void keyReturnsToALeaseOnlyIfTheClientMayAttachIt() {
    LeaseUsers users = new LeaseUsers(cluster);
    users.role(
        "app",
        new Permission(ObjectKind.KEY, KeyRange.prefix(b("app/")), true, true, false),
        LeaseUsers.write(ObjectKind.LEASE, ""));
    users.user("ann", List.of("app"));
    users.user("bob", List.of("app"));
    users.change(new AccessChange.SetMode(AuthMode.ENFORCE));
    Command grant = new Command.LeaseGrant(60_000, 1);
    LeaseId lease = users.apply("ann", Result.LeaseGranted.class, grant).lease();
    users.apply("ann", Result.KeyPut.class, put("app/a", "1", lease));
    long good = cluster.revision();

    users.apply("ann", Result.KeyPut.class, put("app/a", "2", lease));
    assertEquals(
        new Reverted(0, 1, 0, 0),
        users.apply("bob", new Revert(b("app/"), good, cluster.revision())));

    users.apply("ann", Result.KeysDeleted.class, delete("app/a"));
    Command revert = new Revert(b("app/"), good, cluster.revision());
    assertEquals(
        users.apply("bob", Failure.Forbidden.class, put("app/a", "1", lease)),
        users.apply("bob", revert));
    assertNull(cluster.value("app/a"));
    assertEquals(new Reverted(1, 0, 0, 0), users.apply("ann", revert));
  }

  @Test
  void refusedRevertChangesNothing() {
    long good = write(put("app/a", "1"), put("app/b", "a long value"));
    long bad = write(put("app/a", "2"), put("app/b", "2"), put("app/c", "2"));
    cluster.setLimit(Limit.VALUE_BYTES_MAX, 4);
    assertEquals(new Failure.ValueTooLarge(4), revertTo(good));
    cluster.setLimit(Limit.KEYS_OF_RANGE_DELETE_MAX, 2);
    assertEquals(new Failure.RevertTooLarge(2), revertTo(good));
    assertEquals(new Failure.RevertOutOfHistory(bad + 1, 1, bad), revertTo(bad + 1));
    cluster.setLimit(Limit.HISTORY_REVISIONS_MIN, 0);
    cluster.apply(new Command.Compact(good));
    assertEquals(new Failure.RevertOutOfHistory(good, good + 1, bad), revertTo(good));

    assertEquals(bad, cluster.revision());
    assertEquals("2", cluster.value("app/a"));
    assertEquals("2", cluster.value("app/c"));
  }

  @Test
  void revertOfTooManyBytesIsRefused() {
    String large = "x".repeat(1 << 20);
    for (int i = 0; i <= Revert.BYTES_MAX >> 20; i++) {
      write(put("app/" + i, large));
    }
    long good = cluster.revision();
    write(new Command.DeletePrefix(b("app/"), 0, List.of()));
    assertEquals(new Failure.RevertTooLarge(10_000), revertTo(good));
  }

  /** A revert compares on the apply thread, so it must stay cheap after a restart too. */
  @ParameterizedTest(name = "fromSnapshot={0}")
  @ValueSource(booleans = {false, true})
  void comparisonFindsEachChangeAndSkipsUnchangedKeys(boolean fromSnapshot) {
    for (int i = 0; i < 40_000; i += 2) {
      write(put("app/" + i, "1"));
    }
    long earlier = cluster.revision();
    SplittableRandom random = new SplittableRandom(1);
    TreeSet<Bytes> changed = new TreeSet<>();
    while (changed.size() < 30) {
      int number = random.nextInt(40_000);
      if (changed.add(b("app/" + number))) {
        write(number % 4 == 0 ? delete("app/" + number) : put("app/" + number, "2"));
      }
    }

    EventLog log =
        (fromSnapshot ? Chunks.restored(Chunks.of(cluster.machine)).view() : cluster.view())
            .events();
    KeyDifferences differences = new KeyDifferences(log.keysAt(earlier), log.keys(), b("app/"));
    List<Bytes> found = new ArrayList<>();
    int steps = 0;
    for (; !differences.isDone(); steps++) {
      Differences.Difference difference = differences.step();
      if (difference != null) {
        found.add(difference.key());
      }
    }
    assertEquals(List.copyOf(changed), found);
    assertTrue(steps < 3_000, steps + " steps for 20,000 keys");
  }
}
