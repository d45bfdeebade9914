package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.StaleFence;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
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
    Sequence before = draft.sequencesAndFences.sequence(reserve.name());
    Failure refusal = refusal(draft, reserve.name(), before, reserve.count());
    if (refusal != null) {
      return refusal;
    }
    boolean sameOwner = before.owner() == reserve.owner() && before.since() > 0;
    long stampEnd = Math.max(before.stampEnd(), reserve.stampUntil());
    Sequence after =
        new Sequence(
            before.next() + reserve.count(),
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
    Sequence before = draft.sequencesAndFences.sequence(take.name());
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
    store(draft, take.name(), new Sequence(last + 1, 0, draft.index, stampEnd));
    return new IdsTaken(before.next(), last, stamp);
  }

  private static @Nullable Failure refusal(Draft draft, Bytes name, Sequence before, long count) {
    if (KeyCommands.nameLengthInvalid(name)) {
      return new KeyLengthInvalid(Limits.NAME_BYTES_MAX);
    }
    return before.next() > Sequence.END - count
        ? new IdsExhausted()
        : draft.growthRefusal(draft.sequencesAndFences.growthBySequence(name));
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
