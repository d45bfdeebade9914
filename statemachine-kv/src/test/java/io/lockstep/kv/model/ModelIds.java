package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.SequenceBound;
import io.lockstep.kv.command.Failure.StaleFence;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.SequenceSet;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (Fencing tokens; Sequences and worker ids): sequences with their blocks, and fences. */
public final class ModelIds {
  /** The next free id and timestamp, and the owner of the valid blocks. */
  public static final class SequenceState {
    public long free = 1;
    public long freeStamp = 1;
    public long owner;
    public long since;
    public long min;
    public long max = Sequence.NO_MAX;
  }

  public final TreeMap<Bytes, SequenceState> sequences = new TreeMap<>();
  public final TreeMap<Bytes, Long> fences = new TreeMap<>();
  private final KvModel model;

  ModelIds(KvModel model) {
    this.model = model;
  }

  Result execute(OfIds command) {
    return switch (command) {
      case ReserveIds reserve -> reserve(reserve);
      case TakeIds take -> take(take);
      case SetSequence set -> {
        int needed = set.force() ? 11 : 10;
        yield model.level < needed ? new Failure.LevelTooLow(needed) : set(set);
      }
      case AdvanceFence advance -> advance(advance);
      case LeaseWorkerId lease ->
          lease.layout() != null && model.level < 11
              ? new Failure.LevelTooLow(11)
              : model.workers.lease(lease);
      case RemovePool remove -> model.workers.remove(remove.name());
    };
  }

  private Result reserve(ReserveIds command) {
    SequenceState known = sequences.getOrDefault(command.name(), new SequenceState());
    boolean isCut = known.max != Sequence.NO_MAX && known.free + command.count() > known.max;
    long count = isCut ? known.max + 1 - known.free : command.count();
    Failure refusal = refusal(command.name(), count);
    if (refusal != null) {
      return refusal;
    }
    SequenceState sequence = sequences.computeIfAbsent(command.name(), name -> new SequenceState());
    if (sequence.owner != command.owner()) {
      sequence.owner = command.owner();
      sequence.since = model.index;
    }
    long first = sequence.free;
    long firstStamp = sequence.freeStamp;
    sequence.free += count;
    sequence.freeStamp = Math.max(firstStamp, command.stampUntil());
    model.history.number(NumberKind.SEQUENCE, command.name(), sequence.free);
    return new IdsReserved(first, sequence.free, sequence.since, firstStamp, sequence.freeStamp);
  }

  private Result take(TakeIds command) {
    SequenceState sequence = sequences.get(command.name());
    boolean isBlockValid =
        sequence != null
            && command.first() > 0
            && command.since() == sequence.since
            && command.first() + command.count() <= sequence.free;
    boolean areStampsValid =
        sequence != null
            && command.stampFirst() > 0
            && command.stampFirst() + command.count() <= sequence.freeStamp;
    if (isBlockValid && (areStampsValid || !command.stamped())) {
      return taken(command.first(), command, command.stampFirst());
    }
    Failure refusal = refusal(command.name(), command.count());
    if (refusal != null) {
      return refusal;
    }
    long stamp = Math.max(sequence == null ? 1 : sequence.freeStamp, command.stampFirst());
    if (command.stamped() && stamp + command.count() > Sequence.END) {
      return new IdsExhausted();
    }
    SequenceState newSequence =
        sequences.computeIfAbsent(command.name(), name -> new SequenceState());
    long first = newSequence.free;
    newSequence.free += command.count();
    newSequence.owner = 0;
    newSequence.since = model.index;
    if (command.stamped()) {
      newSequence.freeStamp = stamp + command.count();
    }
    model.history.number(NumberKind.SEQUENCE, command.name(), newSequence.free);
    return taken(first, command, command.stamped() ? stamp : 0);
  }

  private Result set(SetSequence command) {
    Bytes name = command.name();
    if (name.isEmpty() || name.length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    boolean isNew = !sequences.containsKey(name);
    SequenceState sequence = sequences.getOrDefault(name, new SequenceState());
    long max = command.max() > 0 ? command.max() : sequence.max;
    if (sequence.free > max + 1 && !command.force()) {
      return new SequenceBound(SequenceBound.Kind.MAX_BELOW_RESERVED, sequence.free - 1);
    }
    if (command.next() > max) {
      return new SequenceBound(SequenceBound.Kind.NEXT_ABOVE_MAX, max);
    }
    if (!isNew && max == sequence.max && command.next() <= sequence.min && !command.force()) {
      return new SequenceSet(sequence.free, max, 0, false);
    }
    Failure refusal = model.quotaRefusal(isNew ? 200 + name.length() : 0);
    if (refusal != null) {
      return refusal;
    }
    sequences.put(name, sequence);
    sequence.max = max;
    if (command.next() > sequence.min || command.force()) {
      sequence.min = command.next();
      sequence.free = command.force() ? command.next() : Math.max(sequence.free, command.next());
      sequence.owner = 0;
      sequence.since = model.index;
    }
    model.history.number(NumberKind.SEQUENCE, name, sequence.free);
    return new SequenceSet(sequence.free, max, 0, true);
  }

  private static IdsTaken taken(long first, TakeIds command, long stamp) {
    return new IdsTaken(first, first + command.count() - 1, stamp);
  }

  private @Nullable Failure refusal(Bytes name, long count) {
    if (name.isEmpty() || name.length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    SequenceState sequence = sequences.get(name);
    if (sequence == null ? count > Sequence.NO_MAX : sequence.free + count - 1 > sequence.max) {
      return new IdsExhausted();
    }
    return model.quotaRefusal(sequence == null ? 200 + name.length() : 0);
  }

  private Result advance(AdvanceFence command) {
    if (command.name().isEmpty() || command.name().length() > 1024) {
      return new KeyLengthInvalid(1024);
    }
    long present = fences.getOrDefault(command.name(), 0L);
    if (command.token() <= present) {
      return command.token() == present
          ? new FenceAdvanced(present, false)
          : new StaleFence(command.token(), present);
    }
    Failure refusal = model.quotaRefusal(present == 0 ? 160 + command.name().length() : 0);
    if (refusal != null) {
      return refusal;
    }
    fences.put(command.name(), command.token());
    model.history.number(NumberKind.FENCE, command.name(), command.token());
    return new FenceAdvanced(command.token(), true);
  }

  long weight() {
    long sum = 0;
    for (Bytes name : sequences.keySet()) {
      sum += 200 + name.length();
    }
    for (Bytes name : fences.keySet()) {
      sum += 160 + name.length();
    }
    return sum;
  }
}
