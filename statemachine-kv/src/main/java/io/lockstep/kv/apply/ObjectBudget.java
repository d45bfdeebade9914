package io.lockstep.kv.apply;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.quota.ObjectCharges;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@link QuotaLimit#OBJECT_BYTES}. Only users with that limit are charged. The claim of a
 * period counts as a lease while it runs, and is charged when it is finished.
 */
final class ObjectBudget {
  private ObjectBudget() {}

  /** Records the effect of a command that has just been executed, or returns its refusal. */
  static @Nullable Failure charge(Draft draft, State before, Charge charge, String user) {
    return switch (charge) {
      case Charge.OnObject(ObjectKind kind, Bytes name) ->
          kind == ObjectKind.SHARD
              ? chargeGroup(draft, before, name, user)
              : chargeObject(draft, before, new ObjectCharges.Key(kind, name, user));
      case Charge.Claim(Bytes name) ->
          chargeObject(draft, before, new ObjectCharges.Key(ObjectKind.ONCE, name, user));
      case Charge.ShardMoves moves -> chargeGroup(draft, before, moves.group(), user);
      case Charge.Free _, Charge.Events _, Charge.Puts _, Charge.UndoStep _ -> null;
      case Charge.Ticket _, Charge.ShardRelease _, Charge.EachWrite _ -> null;
    };
  }

  private static @Nullable Failure chargeObject(Draft draft, State before, ObjectCharges.Key key) {
    QuotaTable quotas = draft.access.quotas();
    long growth = growth(draft, before, key);
    if (growth < 0) {
      ObjectCharges rest = quotas.objects().without(key.kind(), key.name());
      draft.meter.change((long) quotas.objects().entries().size() - rest.entries().size());
      draft.access = draft.access.with(quotas.with(rest));
      return null;
    }
    long max = quotas.max(key.user(), QuotaLimit.OBJECT_BYTES);
    long used = quotas.objects().totals().of(key.user());
    long needed = key.kind() == ObjectKind.ONCE ? growthOfClaim(draft, before, key.name()) : growth;
    if (needed > 0 && used + needed > max) {
      return new Failure.QuotaReached(
          QuotaSubject.user(key.user()), QuotaLimit.OBJECT_BYTES, max, used);
    }
    if (growth > 0 && max != Quota.UNLIMITED) {
      draft.access = draft.access.with(quotas.with(quotas.objects().plus(key, growth)));
    }
    return null;
  }

  /** A group counts for the user whose command has changed its size last. */
  private static @Nullable Failure chargeGroup(Draft draft, State before, Bytes name, String user) {
    long earlier = groupBytes(before.shards(), name);
    long bytes = groupBytes(draft.shards, name);
    if (bytes == earlier) {
      return null;
    }
    QuotaTable quotas = draft.access.quotas();
    ObjectCharges charges = quotas.objects().without(ObjectKind.SHARD, name);
    long max = quotas.max(user, QuotaLimit.OBJECT_BYTES);
    if (bytes > earlier && charges.totals().of(user) + bytes > max) {
      return new Failure.QuotaReached(
          QuotaSubject.user(user),
          QuotaLimit.OBJECT_BYTES,
          max,
          quotas.objects().totals().of(user));
    }
    if (bytes > 0 && max != Quota.UNLIMITED) {
      charges = charges.plus(new ObjectCharges.Key(ObjectKind.SHARD, name, user), bytes);
    }
    draft.access = draft.access.with(quotas.with(charges));
    return null;
  }

  /** Lowers the charge for a group that has shrunk, for example because a worker has left. */
  static void refundGroup(Draft draft, ShardGroup group) {
    QuotaTable quotas = draft.access.quotas();
    var charge =
        quotas
            .objects()
            .entries()
            .startingAt(new ObjectCharges.Key(ObjectKind.SHARD, group.name(), ""))
            .firstEntry();
    if (draft.level >= Level.FIFTH
        && charge != null
        && charge.key().kind() == ObjectKind.SHARD
        && charge.key().name().equals(group.name())
        && charge.value() > group.weightBytes()) {
      ObjectCharges lower =
          quotas.objects().plus(charge.key(), group.weightBytes() - charge.value());
      draft.access = draft.access.with(quotas.with(lower));
    }
  }

  /**
   * Charges a node of the tree to the author that has last made it grow. A node that shrinks or
   * goes lowers the charge, whoever changes it.
   *
   * @param earlier the size of the node before the change; 0 if it is new
   * @param bytes its size after the change; 0 if it is removed
   */
  static void chargeNode(Draft draft, Bytes key, long earlier, long bytes) {
    QuotaTable quotas = draft.access.quotas();
    if (quotas.isEmpty() || bytes == earlier) {
      return;
    }
    String user = quotas.objects().firstUserOf(ObjectKind.TREE, key);
    ObjectCharges charges = quotas.objects().without(ObjectKind.TREE, key);
    if (bytes > earlier) {
      boolean isLimited = quotas.max(draft.author, QuotaLimit.OBJECT_BYTES) != Quota.UNLIMITED;
      user = isLimited ? draft.author : null;
    }
    if (user != null && bytes > 0) {
      charges = charges.plus(new ObjectCharges.Key(ObjectKind.TREE, key, user), bytes);
    }
    draft.meter.change(key);
    draft.access = draft.access.with(quotas.with(charges));
  }

  static long usedBy(Draft draft, String user) {
    return draft.access.quotas().objects().totals().of(user);
  }

  /** Whether the author uses more than its limit, and more than the {@code earlier} bytes. */
  static boolean hasGrownAboveLimit(Draft draft, long earlier) {
    long max = draft.access.quotas().max(draft.author, QuotaLimit.OBJECT_BYTES);
    return usedBy(draft, draft.author) > Math.max(earlier, max);
  }

  /** The refusal of a command whose author {@linkplain #hasGrownAboveLimit has grown}, or null. */
  static @Nullable Failure refusalOfNodes(Draft draft, long earlier) {
    long max = draft.access.quotas().max(draft.author, QuotaLimit.OBJECT_BYTES);
    QuotaSubject author = QuotaSubject.user(draft.author);
    return hasGrownAboveLimit(draft, earlier)
        ? new Failure.QuotaReached(author, QuotaLimit.OBJECT_BYTES, max, earlier)
        : null;
  }

  private static long groupBytes(ShardTable table, Bytes name) {
    ShardGroup group = table.groups().get(name);
    return group == null ? 0 : group.weightBytes();
  }

  /** The change of the object's size. It is negative only if the object was removed. */
  private static long growth(Draft draft, State before, ObjectCharges.Key key) {
    if (key.kind() == ObjectKind.ONCE) {
      int finished =
          draft.latchesAndPeriods.once(key.name()).done().size()
              - before.latchesAndPeriods().once(key.name()).done().size();
      return finished * periodBytes(key.name());
    }
    return draft.sequencesAndFences.weightBytes()
        - before.sequencesAndFences().weightBytes()
        + draft.workers.weightBytes()
        - before.workers().weightBytes()
        + draft.latchesAndPeriods.weightBytes()
        - before.latchesAndPeriods().weightBytes();
  }

  /** The bytes that a new claim will add when it is finished; 0 if there is no new claim. */
  private static long growthOfClaim(Draft draft, State before, Bytes name) {
    OncePeriods once = draft.latchesAndPeriods.once(name);
    boolean isNew = once.running().size() > before.latchesAndPeriods().once(name).running().size();
    return isNew && once.done().size() < OncePeriods.DONE_MAX ? periodBytes(name) : 0;
  }

  private static long periodBytes(Bytes name) {
    return OncePeriods.PERIOD_WEIGHT_BYTES + name.length();
  }
}
