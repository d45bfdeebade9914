package io.lockstep.kv.watch;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.ShardCodec;
import io.lockstep.kv.member.MemberTableCodec;
import io.lockstep.kv.tree.TreeTableCodec;
import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of one event. It does not contain the revision and the ordinal, because these follow
 * from the position of the event. {@link EventLogCodec} encodes what follows {@link #KEY}, because
 * it depends on the keys before the event.
 */
final class EventCodec {
  static final int KEY = 1;
  static final int NODE = 20;
  private static final int LOCK = 2;
  private static final int LEASE = 3;
  private static final int SHARED_LOCK = 4;
  private static final int NUMBER = 5;
  private static final int ELECTION = 6;
  private static final int MEMBER = 7;
  private static final int SEMAPHORE = 8;
  private static final int ONCE = 9;
  private static final int SHARD = 10;

  /** Precedes the {@link LockTimes} of an event, which precede the event. */
  private static final int TIMES = 11;

  // Enum constants in the order of their codes.
  private static final List<LockChange> LOCK_CHANGES =
      List.of(
          LockChange.ACQUIRED,
          LockChange.RELEASED,
          LockChange.EXPIRED,
          LockChange.QUEUE,
          LockChange.FORCED);
  private static final List<NumberKind> NUMBER_KINDS =
      List.of(NumberKind.SEQUENCE, NumberKind.FENCE);
  private static final List<OnceChange> ONCE_CHANGES =
      List.of(OnceChange.CLAIMED, OnceChange.DONE, OnceChange.FREED);
  private static final List<ElectionChange> ELECTION_CHANGES =
      List.of(
          ElectionChange.ELECTED,
          ElectionChange.VACANT,
          ElectionChange.VALUE,
          ElectionChange.CANDIDATES);
  private static final List<MemberChange> MEMBER_CHANGES =
      List.of(
          MemberChange.ADDED, MemberChange.PROMOTED, MemberChange.REMOVED, MemberChange.ADDRESS);
  private static final List<LeaseEnd> LEASE_ENDS =
      List.of(LeaseEnd.EXPIRED, LeaseEnd.REVOKED, LeaseEnd.RELEASED);

  private static final List<Event.ShardChange> SHARD_CHANGES = List.of(Event.ShardChange.values());

  private EventCodec() {}

  static void write(ByteWriter out, Event event) {
    LockTimes times = LockTimes.of(event);
    if (times != null) {
      times.write(out.u8(TIMES));
    }
    switch (event) {
      case Event.OfKey _ -> out.u8(KEY);
      case Event.OfNode change -> TreeTableCodec.write(out.u8(NODE), change.node());
      case Event.OfLock lock ->
          writeOfLock(out.u8(lock.mode() == LockMode.SHARED ? SHARED_LOCK : LOCK), lock);
      case Event.OfNumber number ->
          out.u8(NUMBER)
              .u8(Fields.code(NUMBER_KINDS, number.kind()))
              .bytes(number.name())
              .varint(number.value());
      case Event.OfOnce once ->
          out.u8(ONCE)
              .u8(Fields.code(ONCE_CHANGES, once.change()))
              .bytes(once.name())
              .bytes(once.period())
              .varint(once.token());
      case Event.OfMember member ->
          out.u8(MEMBER)
              .u8(Fields.code(MEMBER_CHANGES, member.change()))
              .text(member.member().text())
              .u8(Fields.code(MemberTableCodec.ROLES, member.role()))
              .text(member.address());
      case Event.OfElection election -> writeOfElection(out.u8(ELECTION), election);
      case Event.OfSemaphore semaphore -> writeOfSemaphore(out.u8(SEMAPHORE), semaphore);
      case Event.OfShard shard -> writeOfShard(out.u8(SHARD), shard);
      case Event.OfLease ended ->
          FieldCodec.write(out.u8(LEASE).u8(Fields.code(LEASE_ENDS, ended.end())), ended.lease());
    }
  }

  /** Reads an event after its first byte, which is neither {@link #KEY} nor {@link #NODE}. */
  static Event read(ByteReader in, int kind, long revision, int ordinal) {
    return switch (kind) {
      case TIMES -> readOfGrant(in, LockTimes.read(in), in.u8(), revision, ordinal);
      case SHARD -> readOfShard(in, revision, ordinal);
      case LEASE ->
          new Event.OfLease(
              revision, ordinal, Fields.constant(LEASE_ENDS, in), FieldCodec.leaseId(in));
      case NUMBER ->
          new Event.OfNumber(
              revision,
              ordinal,
              Fields.constant(NUMBER_KINDS, in),
              Fields.name(in),
              Fields.number(in));
      case ONCE ->
          new Event.OfOnce(
              revision,
              ordinal,
              Fields.constant(ONCE_CHANGES, in),
              Fields.name(in),
              FieldCodec.bytes(in, Limits.PERIOD_BYTES_MAX),
              Fields.number(in));
      case MEMBER ->
          new Event.OfMember(
              revision,
              ordinal,
              Fields.constant(MEMBER_CHANGES, in),
              Fields.node(in),
              Fields.constant(MemberTableCodec.ROLES, in),
              Fields.address(in));
      default -> readOfGrant(in, null, kind, revision, ordinal);
    };
  }

  private static Event readOfGrant(
      ByteReader in, @Nullable LockTimes times, int kind, long revision, int ordinal) {
    return switch (kind) {
      case LOCK -> readOfLock(in, revision, ordinal, LockMode.EXCLUSIVE, times);
      case SHARED_LOCK -> readOfLock(in, revision, ordinal, LockMode.SHARED, times);
      case ELECTION -> readOfElection(in, revision, ordinal, times);
      case SEMAPHORE -> readOfSemaphore(in, revision, ordinal, times);
      default -> throw new Malformed("unknown event " + kind);
    };
  }

  private static void writeOfShard(ByteWriter out, Event.OfShard event) {
    out.u8(Fields.code(SHARD_CHANGES, event.change())).bytes(event.group());
    Fields.write(out.varint(event.count()).text(event.worker()), event.lease());
    ShardCodec.writeShards(out, event.shards());
    out.varint(event.token());
    if (event.change() == Event.ShardChange.GIVEN_BACK) {
      out.text(event.reason());
    }
  }

  private static Event readOfShard(ByteReader in, long revision, int ordinal) {
    Event.ShardChange change = Fields.constant(SHARD_CHANGES, in);
    return new Event.OfShard(
        revision,
        ordinal,
        change,
        Fields.name(in),
        ShardCodec.count(in),
        FieldCodec.text(in),
        Fields.lease(in),
        ShardCodec.shards(in),
        Fields.number(in),
        change == Event.ShardChange.GIVEN_BACK ? ShardCodec.reason(in) : "");
  }

  private static void writeOfLock(ByteWriter out, Event.OfLock event) {
    out.u8(Fields.code(LOCK_CHANGES, event.change())).bytes(event.name());
    out.varint(event.token()).text(event.owner());
    Fields.write(out, event.lease());
    out.varint(event.queueLength());
    if (event.change() == LockChange.FORCED) {
      out.text(event.reason());
    }
  }

  private static Event readOfLock(
      ByteReader in, long revision, int ordinal, LockMode mode, @Nullable LockTimes times) {
    LockChange change = Fields.constant(LOCK_CHANGES, in);
    return new Event.OfLock(
        revision,
        ordinal,
        change,
        Fields.name(in),
        mode,
        Fields.number(in),
        FieldCodec.text(in),
        Fields.lease(in),
        Fields.number(in),
        change == LockChange.FORCED ? FieldCodec.text(in) : "",
        times);
  }

  private static void writeOfElection(ByteWriter out, Event.OfElection event) {
    out.u8(Fields.code(ELECTION_CHANGES, event.change())).bytes(event.name());
    out.varint(event.token()).text(event.owner());
    Fields.write(out, event.lease());
    out.bytes(event.value()).varint(event.candidates());
  }

  private static Event readOfElection(
      ByteReader in, long revision, int ordinal, @Nullable LockTimes times) {
    return new Event.OfElection(
        revision,
        ordinal,
        Fields.constant(ELECTION_CHANGES, in),
        Fields.name(in),
        Fields.number(in),
        FieldCodec.text(in),
        Fields.lease(in),
        in.bytes(),
        Fields.number(in),
        times);
  }

  private static void writeOfSemaphore(ByteWriter out, Event.OfSemaphore event) {
    out.u8(Fields.code(LOCK_CHANGES, event.change())).bytes(event.name());
    out.varint(event.token()).text(event.owner());
    Fields.write(out, event.lease());
    out.varint(event.permits()).varint(event.permitsHeld()).varint(event.queueLength());
  }

  private static Event readOfSemaphore(
      ByteReader in, long revision, int ordinal, @Nullable LockTimes times) {
    return new Event.OfSemaphore(
        revision,
        ordinal,
        Fields.constant(LOCK_CHANGES, in),
        Fields.name(in),
        Fields.number(in),
        FieldCodec.text(in),
        Fields.lease(in),
        Fields.number(in),
        Fields.number(in),
        Fields.number(in),
        times);
  }
}
