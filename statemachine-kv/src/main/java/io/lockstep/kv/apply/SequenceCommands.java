package io.lockstep.kv.apply;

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
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.SequenceSet;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Commands for sequences and fences. {@link WorkerCommands} executes the commands for worker ids.
 */
final class SequenceCommands {
  private SequenceCommands() {}

  static Result execute(Draft draft, OfIds command) {
    return switch (command) {
      case ReserveIds reserve -> reserve(draft, reserve);
      case TakeIds take -> take(draft, take);
      case SetSequence set -> set(draft, set);
      case AdvanceFence advance -> advance(draft, advance);
      case LeaseWorkerId lease -> WorkerCommands.lease(draft, lease);
      case RemovePool remove -> WorkerCommands.remove(draft, remove.name());
    };
  }

  /**
   * Reserves a block of ids for a node, which then gives them to clients without further log
   * entries. Earlier blocks of the node stay valid, unless another node has reserved a block since,
   * or {@link #take} has taken new ids.
   */
  private static Result reserve(Draft draft, ReserveIds reserve) {
    Sequence before = load(draft, reserve.name());
    long count = before.hasMax() ? Math.min(reserve.count(), before.left()) : reserve.count();
    Failure refusal = refusal(draft, reserve.name(), before, count);
    if (refusal != null) {
      return refusal;
    }
    boolean sameOwner = before.owner() == reserve.owner() && before.since() > 0;
    long stampEnd = Math.max(before.stampEnd(), reserve.stampUntil());
    Sequence after =
        before.advancedTo(
            before.next() + count,
            reserve.owner(),
            sameOwner ? before.since() : draft.index,
            stampEnd);
    store(draft, reserve.name(), after);
    return new IdsReserved(before.next(), after.next(), after.since(), before.stampEnd(), stampEnd);
  }

  /**
   * Takes ids for one request. If the request names ids of a valid block, it gets these ids.
   * Otherwise it gets new ids, and all blocks become invalid: their unused ids are smaller than the
   * new ids, so a later request must not get them.
   */
  private static Result take(Draft draft, TakeIds take) {
    Sequence before = load(draft, take.name());
    if (draft.rules.isFromValidBlock(before, take)) {
      return new IdsTaken(take.first(), take.first() + take.count() - 1, take.stampFirst());
    }
    Failure refusal = refusal(draft, take.name(), before, take.count());
    if (refusal != null) {
      return refusal;
    }
    long stamp = take.stamped() ? Math.max(before.stampEnd(), take.stampFirst()) : 0;
    if (stamp > Sequence.END - take.count()) {
      return new IdsExhausted();
    }
    long last = before.next() + take.count() - 1;
    long stampEnd = take.stamped() ? stamp + take.count() : before.stampEnd();
    store(draft, take.name(), before.advancedTo(last + 1, 0, draft.index, stampEnd));
    return new IdsTaken(before.next(), last, stamp);
  }

  private static @Nullable Failure refusal(Draft draft, Bytes name, Sequence before, long count) {
    if (KeyCommands.nameLengthInvalid(name)) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    if (before.isWaiting() && draft.level >= Level.TENTH) {
      return new Failure.SequenceWaiting(before.backupNext(), before.max());
    }
    return count > before.left()
        ? new IdsExhausted()
        : draft.growthRefusal(draft.sequencesAndFences.growthBySequence(name));
  }

  private static Result set(Draft draft, SetSequence set) {
    if (KeyCommands.nameLengthInvalid(set.name())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    Sequence before = load(draft, set.name());
    long max = set.max() == 0 ? before.max() : set.max();
    long reserved = (before.hasLeaped() ? before.backupNext() : before.next()) - 1;
    if (max < reserved && !set.force()) {
      return new SequenceBound(SequenceBound.Kind.MAX_BELOW_RESERVED, reserved);
    }
    if (set.next() > max) {
      return new SequenceBound(SequenceBound.Kind.NEXT_ABOVE_MAX, max);
    }
    Sequence after =
        set.force()
            ? forced(before, set.next(), max, draft.index)
            : raised(draft, before, set.next(), max);
    if (draft.level < Level.ELEVENTH && after.isWaiting() && set.next() > 0) {
      return new SequenceBound(SequenceBound.Kind.NEXT_BELOW_BACKUP, before.backupNext());
    }
    boolean changed = !after.equals(before) || !draft.sequencesAndFences.hasSequence(set.name());
    if (changed) {
      Failure refusal = draft.growthRefusal(draft.sequencesAndFences.growthBySequence(set.name()));
      if (refusal != null) {
        return refusal;
      }
      store(draft, set.name(), after);
    }
    return new SequenceSet(after.next(), after.max(), after.backupNext(), changed);
  }

  /**
   * A new next id makes all blocks invalid, because their unused ids may be smaller. An id up to
   * {@link Sequence#min} keeps them, so a repetition loses no ids. Below {@link Level#ELEVENTH}, an
   * id from the backup's on also undoes a leap.
   */
  private static Sequence raised(Draft draft, Sequence before, long next, long max) {
    long leastAfterLeap = draft.level >= Level.ELEVENTH ? before.next() + 1 : before.backupNext();
    if (before.hasLeaped() ? next < leastAfterLeap : next <= before.min()) {
      return before.withBounds(before.min(), max);
    }
    long first = before.hasLeaped() ? next : Math.max(next, before.next());
    return before.advancedTo(first, 0, draft.index, before.stampEnd()).withBounds(next, max);
  }

  /**
   * Moves the sequence to {@code next} or to its floor, and makes all blocks invalid. A maximum
   * below the floor removes it. Otherwise a backup would make a mistaken raise permanent.
   */
  private static Sequence forced(Sequence before, long next, long max, long index) {
    long floor = before.floor() > max + 1 ? 0 : before.floor();
    long first = Math.max(next, floor);
    return before
        .advancedTo(first, 0, index, before.stampEnd())
        .withBounds(Math.min(first, max), max)
        .withFloor(floor);
  }

  /** Returns a sequence that keeps the backup's position when a change ends its leap. */
  private static Sequence load(Draft draft, Bytes name) {
    Sequence stored = draft.sequencesAndFences.sequence(name);
    return draft.level >= Level.ELEVENTH && stored.hasLeaped()
        ? stored.withFloor(stored.backupNext())
        : stored;
  }

  private static void store(Draft draft, Bytes name, Sequence after) {
    draft.sequencesAndFences = draft.sequencesAndFences.with(name, after);
    draft.numberChanged(NumberKind.SEQUENCE, name, after.next());
  }

  private static Result advance(Draft draft, AdvanceFence advance) {
    if (KeyCommands.nameLengthInvalid(advance.name())) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    long before = draft.sequencesAndFences.fence(advance.name());
    if (draft.rules.outdated(advance.token(), before)) {
      return new StaleFence(advance.token(), before);
    }
    if (advance.token() == before) {
      return new FenceAdvanced(before, false);
    }
    Failure refusal = draft.growthRefusal(draft.sequencesAndFences.growthByFence(advance.name()));
    if (refusal != null) {
      return refusal;
    }
    draft.sequencesAndFences = draft.sequencesAndFences.withFence(advance.name(), advance.token());
    draft.numberChanged(NumberKind.FENCE, advance.name(), advance.token());
    return new FenceAdvanced(advance.token(), true);
  }
}
