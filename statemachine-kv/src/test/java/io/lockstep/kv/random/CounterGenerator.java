package io.lockstep.kv.random;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.Operand;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Transaction;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Changes some commands of a {@link CommandGenerator}: it writes counters with blanks, and adds the
 * options of the tenth level. It has its own random numbers, so the other commands stay the same.
 */
final class CounterGenerator {
  private static final List<String> BLANKS = List.of("", " ", "\n", "\r\n", "\t", " ".repeat(62));

  private final SplittableRandom random;
  private boolean tenthLevel;

  CounterGenerator(long seed) {
    random = new SplittableRandom(seed * 31 + 10);
  }

  void addTenthLevel() {
    tenthLevel = true;
  }

  Command vary(Command command) {
    if (!tenthLevel || random.nextInt(3) > 0) {
      return command;
    }
    return switch (command) {
      case Add add when random.nextBoolean() -> putWithBlanks(add.key());
      case Add add ->
          new Add(
              add.key(),
              add.delta(),
              add.condition(),
              add.guards(),
              add.returnCurrent(),
              add.bounds(),
              ttl());
      case Txn txn -> new Txn(vary(txn.transaction()), txn.guards());
      default -> command;
    };
  }

  private Put putWithBlanks(Bytes key) {
    Bytes value = Bytes.utf8(blanks() + random.nextInt(-120, 120) + blanks());
    KeyCondition always = new KeyCondition.Always();
    return new Put(key, value, "text/plain", new LeaseBinding.Detach(), always, List.of(), false);
  }

  private Transaction vary(Transaction txn) {
    List<Operation> otherwise = txn.otherwise();
    return new Transaction(
        txn.conditions().stream().map(this::vary).toList(),
        txn.then().stream().map(this::vary).toList(),
        otherwise == null ? null : otherwise.stream().map(this::vary).toList());
  }

  private Compare vary(Compare condition) {
    if (!(condition instanceof Compare.Keys keys) || random.nextBoolean()) {
      return condition;
    }
    KeyRange counter = KeyRange.of(Bytes.utf8("c/counter-" + random.nextInt(3)));
    long number = random.nextBoolean() ? 0 : random.nextInt(-120, 120);
    return new Compare.Keys(
        random.nextBoolean() ? counter : keys.range(),
        new Operand.Counter(number),
        keys.operator());
  }

  private Operation vary(Operation step) {
    return switch (step) {
      case Operation.Add add -> new Operation.Add(add.key(), add.delta(), add.bounds(), ttl());
      case Operation.Nested(Transaction inner) -> new Operation.Nested(vary(inner));
      default -> step;
    };
  }

  private OwnTtl ttl() {
    return new OwnTtl(random.nextInt(500, 6_000), random.nextLong());
  }

  private String blanks() {
    return BLANKS.get(random.nextInt(BLANKS.size()));
  }
}
