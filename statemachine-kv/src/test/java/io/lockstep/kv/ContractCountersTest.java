package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.CounterOverflow;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.NotANumber;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Operator;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.watch.Event;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Contract (Writes and transactions): a counter is an ordinary key whose value is a decimal number.
 */
class ContractCountersTest {
  private final TestMachine cluster = new TestMachine();

  private static Add add(String key, long delta) {
    return new Add(b(key), delta, new Always(), List.of(), false);
  }

  @Test
  void newCounterStartsAtZeroAndIsWatchedLikeAKey() {
    Added first = cluster.apply(Added.class, add("hits", 5));
    assertEquals(5, first.value());
    assertEquals(true, first.created());
    Added second = cluster.apply(Added.class, add("hits", -7));
    assertEquals(-2, second.value());
    assertEquals(false, second.created());
    assertEquals(2, second.meta().version());
    assertEquals("-2", cluster.value("hits"));
    Event event = cluster.events(3).getFirst();
    assertEquals(b("-2"), ((Event.OfKey) event).current().value(), "watched like a key");
    cluster.apply(put("hits", "41"));
    assertEquals(42, cluster.apply(Added.class, add("hits", 1)).value());
  }

  @Test
  void addKeepsTheLeaseAndContentTypeOfTheKey() {
    LeaseId lease = cluster.lease(60_000);
    cluster.apply(put("hits", "1", lease));
    assertEquals(lease, cluster.apply(Added.class, add("hits", 1)).meta().lease());
    assertEquals("text/plain", cluster.view().get(b("hits")).contentType());
  }

  @Test
  void valueWithoutACanonicalNumberIsRefused() {
    for (String text :
        List.of("", "x", "1.0", "1e3", "+1", "01", "-0", " 1", "1\n", "9223372036854775808", "٣")) {
      cluster.apply(put("k", text));
      assertEquals(new NotANumber(), cluster.apply(add("k", 1)), text);
    }
    for (String text : List.of("0", "-1", "9223372036854775806", "-9223372036854775808")) {
      cluster.apply(put("k", text));
      assertEquals(Long.parseLong(text) + 1, cluster.apply(Added.class, add("k", 1)).value());
    }
  }

  @Test
  void blanksAroundTheNumberAreAcceptedFromTheTenthLevel() {
    TestMachine newest = TestMachine.newest();
    cluster.apply(new Command.RaiseLevel(Level.NINTH));
    for (String text : List.of("41\n", " 41", "\t41 \r\n", " ".repeat(62) + "41")) {
      cluster.apply(put("k", text));
      assertEquals(new NotANumber(), cluster.apply(add("k", 1)), text);
      newest.apply(put("k", text));
      newest.apply(Added.class, add("k", 1));
      assertEquals("42", newest.value("k"));
    }
    for (String text :
        List.of(
            " ", "-", "4 1", "- 1", " 01", "41\0", "-9223372036854775809", " ".repeat(64) + 1)) {
      newest.apply(put("k", text));
      assertEquals(new NotANumber(), newest.apply(add("k", 1)), text);
    }
  }

  @Test
  void ttlAppliesToEachCounterWithoutALease() {
    TestMachine newest = TestMachine.newest();
    Add limited =
        new Add(b("k"), 1, new Always(), List.of(), false, new Bounds(0, 2), new OwnTtl(5_000, 1));
    assertEquals(new Failure.LevelTooLow(10), cluster.apply(limited));
    LeaseId lease = newest.apply(Added.class, limited).meta().lease();
    newest.after(4_000);
    assertEquals(lease, newest.apply(Added.class, limited).meta().lease());
    assertEquals(new Failure.OutOfBounds(2, 3, 2, 1_000), newest.apply(limited));
    newest.after(1_001);
    assertEquals(1, newest.apply(Added.class, limited).value(), "a new window has begun");

    newest.apply(put("k", "0"));
    assertNotNull(newest.apply(Added.class, limited).meta().lease());

    newest.apply(put("k", "2"));
    assertEquals(new Failure.OutOfBounds(2, 3, 2, 5_000), newest.apply(limited));
    newest.after(5_001);
    assertEquals(1, newest.apply(Added.class, limited).value(), "a refusal has begun the window");
  }

  @Test
  void counterComparesAsANumberAndAMissingOneAsZero() {
    TestMachine newest = TestMachine.newest();
    newest.apply(put("ten", "10\n"));
    newest.apply(put("text", "ten"));
    assertEquals(List.of(Operator.NOT_EQUAL, Operator.GREATER), holding(newest, "ten", 9));
    assertEquals(List.of(Operator.EQUAL), holding(newest, "ten", 10));
    assertEquals(List.of(Operator.NOT_EQUAL, Operator.LESS), holding(newest, "missing", 1));
    assertEquals(List.of(), holding(newest, "text", 0));
    assertEquals(new Failure.LevelTooLow(10), cluster.apply(compare("ten", Operator.EQUAL, 0)));
  }

  private static List<Operator> holding(TestMachine machine, String key, long number) {
    return Stream.of(Operator.values())
        .filter(operator -> machine.apply(compare(key, operator, number)) instanceof Result.TxnDone)
        .toList();
  }

  private static Command compare(String key, Operator operator, long number) {
    Compare compare = new Compare.Keys(KeyRange.of(b(key)), new Operand.Counter(number), operator);
    return new Command.Txn(new Transaction(List.of(compare), List.of(), null), List.of());
  }

  @Test
  void overflowIsRefusedAndChangesNothing() {
    cluster.apply(add("k", Long.MAX_VALUE));
    long revision = cluster.revision();
    assertEquals(new CounterOverflow(Long.MAX_VALUE), cluster.apply(add("k", 1)));
    assertEquals(revision, cluster.revision());
    assertEquals(-1, cluster.apply(Added.class, add("k", Long.MIN_VALUE)).value());
    cluster.apply(add("m", Long.MIN_VALUE));
    assertEquals(new CounterOverflow(Long.MIN_VALUE), cluster.apply(add("m", -1)));
  }

  @Test
  void addChecksConditionsAndGuardsLikeAPut() {
    Add absent = new Add(b("k"), 1, new KeyCondition.Absent(), List.of(), true);
    assertInstanceOf(Added.class, cluster.apply(absent));
    ConditionFailed failed = cluster.apply(ConditionFailed.class, absent);
    assertEquals(b("1"), failed.value());
    Add guarded = new Add(b("k"), 1, new Always(), List.of(new LockGuard(b("l"), 3)), false);
    assertInstanceOf(StaleToken.class, cluster.apply(guarded));
    assertInstanceOf(KeyLengthInvalid.class, cluster.apply(add("", 1)));
  }

  @Test
  void sumOutsideItsBoundsChangesNothing() {
    TestMachine newest = TestMachine.newest();
    Bounds seats = new Bounds(0, 2);
    Add take = new Add(b("seats"), 1, new Always(), List.of(), false, seats);
    assertEquals(new Failure.LevelTooLow(3), cluster.apply(take));
    newest.apply(take);
    newest.apply(take);
    assertEquals(new Failure.OutOfBounds(2, 3, 2), newest.apply(take));

    long revision = newest.revision();
    List<Operation> steps =
        List.of(new Operation.Add(b("other"), 1), new Operation.Add(b("seats"), -3, seats));
    assertEquals(
        new Failure.OperationRefused(true, 1, new Failure.OutOfBounds(2, -1, 0)),
        newest.apply(new Command.Txn(new Transaction(List.of(), steps, null), List.of())));
    assertEquals(revision, newest.revision());
    assertEquals("2", newest.value("seats"));
  }
}
