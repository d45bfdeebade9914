package io.lockstep.kv.snapshot;

import io.lockstep.kv.access.AccessStateCodec;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LimitsCodec;
import io.lockstep.kv.command.Zones;
import io.lockstep.kv.key.KeySpaceCodec;
import io.lockstep.kv.key.StampCodec;
import io.lockstep.kv.member.MemberTableCodec;
import io.lockstep.kv.member.PublicKeyTableCodec;
import io.lockstep.kv.primitive.LatchOnceTableCodec;
import io.lockstep.kv.primitive.RequestTableCodec;
import io.lockstep.kv.primitive.SequenceFenceTableCodec;
import io.lockstep.kv.primitive.WorkerTableCodec;
import io.lockstep.kv.shard.ShardTableCodec;
import io.lockstep.kv.tree.PartialRequests;
import io.lockstep.kv.tree.TreeTableCodec;
import io.lockstep.kv.watch.EventLogCodec;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.kv.watch.RevisionClock.SetBack;
import io.lockstep.kv.watch.Stops;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.List;

/**
 * One part of the state in a snapshot. A new part gets the next id and comes last. The format
 * number of a released part, and its encoding at a released level, must not change: a release reads
 * no other. A new level can add fields to the items, as {@link StampCodec} does.
 *
 * @param title the name of the part in error messages
 * @param format the format number of the part; this release reads and writes no other
 * @param level the lowest {@link Level} whose snapshots contain the part. Programs that support
 *     only lower levels refuse a snapshot with it
 * @param writer writes the same bytes for equal states
 * @param reader throws {@code Malformed} if the bytes are not valid
 */
record Section(int id, String title, int format, int level, Writer writer, Reader reader) {
  /** Writes a part of a state. */
  @FunctionalInterface
  interface Writer {
    void write(State state, ItemWriter out) throws IOException;
  }

  /** Reads a part into a state that is being built. */
  @FunctionalInterface
  interface Reader {
    void read(ItemReader in, StateBuilder state) throws IOException;
  }

  /** All parts, in the order of their ids. */
  static final List<Section> ALL =
      List.of(
          new Section(1, "limits", 1, Level.FIRST, Section::writeLimits, Section::readLimits),
          new Section(2, "leases", 2, Level.FIRST, LeasesSection::write, LeasesSection::read),
          new Section(3, "locks", 64, Level.FIRST, LocksSection::write, LocksSection::read),
          new Section(
              4,
              "stored answers",
              2,
              Level.FIRST,
              (state, out) -> RequestTableCodec.write(out, state.requests()),
              (in, state) -> state.requests = RequestTableCodec.read(in)),
          new Section(5, "keys", 1, Level.FIRST, Section::writeKeys, Section::readKeys),
          new Section(6, "history", 7, Level.FIRST, Section::writeHistory, Section::readHistory),
          new Section(
              7,
              "sequences and fences",
              2,
              Level.FIRST,
              (state, out) ->
                  SequenceFenceTableCodec.write(out, state.sequencesAndFences(), state.level()),
              (in, state) -> state.ids = SequenceFenceTableCodec.read(in, state.level)),
          new Section(
              8,
              "worker ids",
              2,
              Level.FIRST,
              (state, out) -> WorkerTableCodec.write(out, state.workers()),
              (in, state) -> state.workers = WorkerTableCodec.read(in)),
          new Section(
              9,
              "latches and once-per-period work",
              2,
              Level.FIRST,
              (state, out) -> LatchOnceTableCodec.write(out, state.latchesAndPeriods()),
              (in, state) -> state.latchesAndPeriods = LatchOnceTableCodec.read(in)),
          new Section(
              10,
              "members",
              1,
              Level.FIRST,
              (state, out) -> MemberTableCodec.write(out, state.members()),
              (in, state) -> state.members = MemberTableCodec.read(in)),
          new Section(
              11,
              "public keys",
              1,
              Level.FIRST,
              (state, out) -> PublicKeyTableCodec.write(out, state.members().keys()),
              Section::readPublicKeys),
          new Section(
              12,
              "users and roles",
              1,
              Level.SECOND,
              (state, out) -> AccessStateCodec.write(out, state.access()),
              (in, state) -> state.access = AccessStateCodec.read(in)),
          new Section(
              13, "lost grants", 1, Level.THIRD, LostGrantsSection::write, LostGrantsSection::read),
          new Section(
              14,
              "compaction of etcd's API",
              1,
              Level.THIRD,
              Section::writeEtcdCompaction,
              Section::readEtcdCompaction),
          new Section(
              15, "clock of revisions", 1, Level.THIRD, Section::writeClock, Section::readClock),
          new Section(
              16,
              "users of past grants",
              1,
              Level.THIRD,
              PastUsersSection::write,
              PastUsersSection::read),
          new Section(17, "quotas", 1, Level.THIRD, QuotasSection::write, QuotasSection::read),
          new Section(
              18,
              "zone of the leader",
              1,
              Level.THIRD,
              Section::writeLeaderZone,
              Section::readLeaderZone),
          new Section(
              19,
              "charges of quotas",
              1,
              Level.FOURTH,
              ChargesSection::write,
              ChargesSection::read),
          new Section(
              20,
              "shards",
              1,
              Level.FOURTH,
              (state, out) -> ShardTableCodec.write(out, state.shards(), state.level()),
              (in, state) -> state.shards = ShardTableCodec.read(in, state.level)),
          new Section(
              21,
              "schedules of backups",
              1,
              Level.FIFTH,
              BackupsSection::write,
              BackupsSection::read),
          new Section(
              22,
              "ZooKeeper's tree",
              1,
              Level.FIFTH,
              (state, out) -> TreeTableCodec.write(out, state.tree()),
              (in, state) -> state.tree = TreeTableCodec.read(in)),
          new Section(
              23,
              "parts of large requests",
              1,
              Level.SIXTH,
              (state, out) -> state.tree().partials().write(out),
              (in, state) -> state.tree = state.tree.with(PartialRequests.read(in))),
          new Section(24, "intents", 1, Level.SIXTH, IntentsSection::write, IntentsSection::read),
          new Section(25, "jobs", 1, Level.SEVENTH, JobsSection::write, JobsSection::read),
          new Section(
              26,
              "contention",
              1,
              Level.SEVENTH,
              ContentionSection::write,
              ContentionSection::read),
          new Section(
              27,
              "removed members",
              1,
              Level.ELEVENTH,
              (state, out) -> MemberTableCodec.writeRemoved(out, state.members()),
              (in, state) -> state.members = MemberTableCodec.readRemoved(in, state.members)));

  /** The parts of a state at {@code level}. */
  static List<Section> at(int level) {
    return ALL.stream().filter(section -> section.level() <= level).toList();
  }

  private static void writeLimits(State state, ItemWriter out) throws IOException {
    LimitsCodec.write(out.begin(), state.limits());
    out.end();
  }

  private static void readLimits(ItemReader in, StateBuilder state) throws IOException {
    ByteReader item = in.next();
    state.limits = LimitsCodec.read(item);
    item.end();
  }

  private static void writeKeys(State state, ItemWriter out) throws IOException {
    KeySpaceCodec.write(out, state.log().oldestKeys(), new StampCodec(state.level()));
  }

  private static void readKeys(ItemReader in, StateBuilder state) throws IOException {
    state.oldestKeys = KeySpaceCodec.read(in, new StampCodec(state.level));
  }

  private static void writeHistory(State state, ItemWriter out) throws IOException {
    EventLogCodec.write(out, state.log(), state.level());
  }

  private static void readHistory(ItemReader in, StateBuilder state) throws IOException {
    state.log = EventLogCodec.read(in, state.oldestKeys, state.level);
  }

  private static void writeClock(State state, ItemWriter out) throws IOException {
    RevisionClock clock = state.log().clock();
    ByteWriter item = out.begin();
    item.varint(clock.wallMillis()).varint(clock.clusterTimeMillis()).varint(clock.firstMillis());
    if (state.level() >= Level.ELEVENTH) {
      item.varint(clock.setBack().millis()).varint(clock.setBack().term());
      clock.stops().write(item);
    }
    out.end();
  }

  private static void readClock(ItemReader in, StateBuilder state) throws IOException {
    ByteReader item = in.next();
    long wallMillis = Fields.number(item);
    long clusterTimeMillis = Fields.number(item);
    long firstMillis = Fields.number(item);
    SetBack setBack =
        state.level >= Level.ELEVENTH
            ? new SetBack(Fields.number(item), item.varint())
            : SetBack.NONE;
    Stops stops = state.level >= Level.ELEVENTH ? Stops.read(item) : Stops.NONE;
    state.log =
        state.log.withClock(
            new RevisionClock(wallMillis, clusterTimeMillis, firstMillis, setBack, stops));
    item.end();
  }

  private static void writeEtcdCompaction(State state, ItemWriter out) throws IOException {
    out.begin().varint(state.log().etcdCompaction());
    out.end();
  }

  private static void readEtcdCompaction(ItemReader in, StateBuilder state) throws IOException {
    ByteReader item = in.next();
    state.log = state.log.withEtcdCompaction(FieldCodec.number(item, state.log.latest().number()));
    item.end();
  }

  private static void writeLeaderZone(State state, ItemWriter out) throws IOException {
    out.begin().text(state.members().leaderZone());
    out.end();
  }

  private static void readLeaderZone(ItemReader in, StateBuilder state) throws IOException {
    ByteReader item = in.next();
    state.members = state.members.withLeaderZone(Zones.read(item));
    item.end();
  }

  private static void readPublicKeys(ItemReader in, StateBuilder state) throws IOException {
    state.members = state.members.withKeys(PublicKeyTableCodec.read(in));
  }
}
