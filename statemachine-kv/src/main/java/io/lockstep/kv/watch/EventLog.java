package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that are not compacted, each with its events and its key space. Immutable: {@link
 * #append} and {@link #compact} return a new log, in O(log n).
 *
 * <p>Revisions are stored in chunks. Each chunk holds the key space at its last revision, and these
 * key spaces share their unchanged tree nodes. A read at an old revision takes the key space of the
 * chunk and undoes the chunk's few later changes. From there on it is as fast as a read of the
 * current keys.
 */
public final class EventLog {
  /** Memory for the tree nodes and objects of one revision. */
  private static final int REVISION_OVERHEAD_BYTES = 1200;

  private static final int EVENT_OVERHEAD_BYTES = 100;

  /** All chunks except {@link #open}, keyed by the number of their last revision. */
  private final OrderedMap<Long, RevisionChunk> closed;

  /** The last chunk, which ends with the latest revision. */
  private final RevisionChunk open;

  /** The last compacted revision. */
  private final long compacted;

  /** The {@link Revision#weightSum} of the last compacted revision. */
  private final long compactedWeightSum;

  private final long etcdCompaction;
  private final RevisionClock clock;
  private final RevisionsBeforeRaise beforeRaise;

  private EventLog(
      OrderedMap<Long, RevisionChunk> closed,
      RevisionChunk open,
      long compacted,
      long compactedWeightSum,
      long etcdCompaction,
      RevisionClock clock,
      RevisionsBeforeRaise beforeRaise) {
    this.closed = closed;
    this.open = open;
    this.compacted = compacted;
    this.compactedWeightSum = compactedWeightSum;
    this.etcdCompaction = etcdCompaction;
    this.clock = clock;
    this.beforeRaise = beforeRaise;
  }

  /** The log of an empty cluster, at revision 1. */
  public static EventLog start() {
    return startingAt(1, 0, Stamp.NONE, KeySpace.EMPTY, List.of());
  }

  /**
   * Creates a log with one revision. {@link EventLogCodec} then appends the later revisions of a
   * snapshot.
   *
   * @param number the number of the revision
   * @param keys the keys after the revision
   * @param events the events of the revision
   */
  public static EventLog startingAt(
      long number, long clusterTimeMillis, Stamp stamp, KeySpace keys, List<Event> events) {
    long weight = events.isEmpty() ? 0 : weightOf(events);
    Revision first = new Revision(number, clusterTimeMillis, stamp, events, weight);
    OrderedMap<Long, RevisionChunk> none =
        OrderedMap.natural((last, chunk) -> chunk.sumOfDigests());
    return new EventLog(
        none,
        RevisionChunk.of(first, keys),
        number - 1,
        0,
        0,
        RevisionClock.UNSET,
        RevisionsBeforeRaise.NONE);
  }

  /** Returns a log whose only revision has a higher number than the latest, and no events. */
  public EventLog raisedTo(long number, long clusterTimeMillis, Stamp stamp, KeySpace keys) {
    EventLog fresh = startingAt(number, clusterTimeMillis, stamp, keys, List.of());
    return new EventLog(
        fresh.closed,
        fresh.open,
        fresh.compacted,
        0,
        0,
        clock,
        beforeRaise.plus(this, fresh.latest()));
  }

  /**
   * The revision that follows {@code number}; null if there is none, or if it is lost. If there is
   * one, no later revision is lost. Until the next compaction this also finds the {@link
   * RevisionsBeforeRaise}, which differ between members, so use it only for watches.
   */
  public @Nullable Revision after(long number) {
    return contains(number + 1) ? at(number + 1) : beforeRaise.after(number);
  }

  /** The latest revision. */
  public Revision latest() {
    return open.last();
  }

  /** The keys at the latest revision. */
  public KeySpace keys() {
    return open.keys();
  }

  /** The last compacted revision; the next one is the oldest in the log. */
  public long compacted() {
    return compacted;
  }

  /**
   * The revision of the latest compaction that a client of etcd's API has requested; 0 for none.
   * That API treats earlier revisions as compacted, even if the log still contains them.
   */
  public long etcdCompaction() {
    return etcdCompaction;
  }

  /** The oldest revision that etcd's API can read, and from which it can start a watch. */
  public long oldestForEtcd() {
    return Math.max(compacted + 1, etcdCompaction);
  }

  /** Returns this log with another {@link #etcdCompaction}. */
  public EventLog withEtcdCompaction(long revision) {
    return new EventLog(closed, open, compacted, compactedWeightSum, revision, clock, beforeRaise);
  }

  public RevisionClock clock() {
    return clock;
  }

  public EventLog withClock(RevisionClock changed) {
    return new EventLog(
        closed, open, compacted, compactedWeightSum, etcdCompaction, changed, beforeRaise);
  }

  /** The earliest wall-clock time for which {@link #revisionAt} has a result; 0 for none. */
  public long oldestTimeMillis() {
    Stamp oldest = at(compacted + 1).stamp();
    return oldest.isKnown() ? oldest.timeMillis() : clock.firstMillis();
  }

  /**
   * The revision that was the latest one at a wall-clock time. Returns 0 if that revision is
   * compacted, or if revisions had no times yet.
   */
  public long revisionAt(long timeMillis) {
    long oldestTime = oldestTimeMillis();
    return oldestTime == 0 || timeMillis < oldestTime ? 0 : lastNotAfter(timeMillis);
  }

  /**
   * The last revision that has no time, or a time that is not after {@code timeMillis}. If there is
   * none, returns the last compacted revision.
   */
  public long lastNotAfter(long timeMillis) {
    long low = compacted;
    long high = latest().number();
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (at(middle).stamp().timeMillis() <= timeMillis) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Whether {@code revision} exists and is not compacted. */
  public boolean contains(long revision) {
    return revision > compacted && revision <= latest().number();
  }

  /** The revision with this number; the log must {@linkplain #contains contain} it. */
  public Revision at(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted);
    RevisionChunk chunk = chunkOf(number);
    return chunk.get(chunk.position(number));
  }

  /** The keys at a revision; the log must {@linkplain #contains contain} it. */
  public KeySpace keysAt(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted);
    return chunkOf(number).keysAt(number);
  }

  /**
   * As {@link #keysAt(long)}. The chunks differ between members, so this method charges for all
   * later changes that can share a chunk with the revision.
   */
  public KeySpace keysAt(long number, WorkMeter meter) {
    RevisionCursor revisions = from(number);
    int changes = 0;
    for (Revision next = revisions.next(); next != null; next = revisions.next()) {
      changes += next.events().size();
      if (changes > RevisionChunk.CHANGES_MAX) {
        break;
      }
      for (Event event : next.events()) {
        if (event instanceof Event.OfKey change) {
          meter.search(change.key());
        }
      }
    }
    return keysAt(number);
  }

  /** An upper bound of the number of events after a revision that the log contains. */
  public long eventsAfterMax(long number) {
    return (latest().weightSum() - at(number).weightSum()) / EVENT_OVERHEAD_BYTES;
  }

  /** A cursor before a revision; the log must {@linkplain #contains contain} it. */
  public RevisionCursor from(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted);
    if (isInOpenChunk(number)) {
      return new RevisionCursor(open, number, null, open);
    }
    MapCursor<Long, RevisionChunk> chunks = closed.cursor(number);
    RevisionChunk first =
        Invariant.present(chunks.nextValue(), "each known revision is in a chunk");
    return new RevisionCursor(first, number, chunks, open);
  }

  private boolean isInOpenChunk(long number) {
    return number >= open.first().number();
  }

  private RevisionChunk chunkOf(long number) {
    return isInOpenChunk(number)
        ? open
        : Invariant.present(closed.cursor(number).nextValue(), "each known revision is in a chunk");
  }

  /**
   * The size of the log, as the quota counts it: the replaced records of keys, the events of other
   * objects, and an overhead for each revision and event.
   */
  public long weightBytes() {
    return latest().weightSum() - compactedWeightSum;
  }

  /** The part of {@link #weightBytes} before a revision that the log contains. */
  public long weightBefore(long number) {
    return number - 1 == compacted ? 0 : at(number - 1).weightSum() - compactedWeightSum;
  }

  /**
   * How much {@link #weightBytes} grows when a revision with one change of a key is appended.
   *
   * @param previousWeight the size of the record that the change replaces; 0 if the key is new
   */
  public static long weightOfAppend(long previousWeight) {
    return REVISION_OVERHEAD_BYTES + weightOfChange(previousWeight);
  }

  /** As {@link #weightOfAppend}, for a further change in the same revision. */
  public static long weightOfChange(long previousWeight) {
    return EVENT_OVERHEAD_BYTES + previousWeight;
  }

  public EventLog append(long clusterTimeMillis, Stamp stamp, KeySpace keys, List<Event> events) {
    Invariant.check(!events.isEmpty(), "a revision changes something");
    Revision before = open.last();
    long weightSum = before.weightSum() + weightOf(events);
    Revision next = new Revision(before.number() + 1, clusterTimeMillis, stamp, events, weightSum);
    if (open.hasRoomFor(next.events())) {
      return new EventLog(
          closed,
          open.with(next, keys),
          compacted,
          compactedWeightSum,
          etcdCompaction,
          clock,
          beforeRaise);
    }
    return new EventLog(
        closed.put(before.number(), open),
        RevisionChunk.of(next, keys),
        compacted,
        compactedWeightSum,
        etcdCompaction,
        clock,
        beforeRaise);
  }

  /**
   * Returns this log without the revisions up to and including {@code upTo}. The latest revision
   * always stays.
   */
  public EventLog compact(long upTo) {
    long floor = Math.min(upTo, latest().number() - 1);
    if (floor <= compacted) {
      return this;
    }
    long oldest = floor + 1;
    long weightSum = at(floor).weightSum();
    OrderedMap<Long, RevisionChunk> later = closed.from(oldest);
    if (isInOpenChunk(oldest)) {
      return new EventLog(
          later,
          open.from(oldest),
          floor,
          weightSum,
          etcdCompaction,
          clock,
          RevisionsBeforeRaise.NONE);
    }
    RevisionChunk first = chunkOf(oldest);
    return new EventLog(
        later.put(first.last().number(), first.from(oldest)),
        open,
        floor,
        weightSum,
        etcdCompaction,
        clock,
        RevisionsBeforeRaise.NONE);
  }

  /**
   * Returns the lowest revision to pass to {@link #compact} so that at most {@code bytesMax} bytes
   * remain. Never returns the latest revision, even if that revision alone exceeds the limit.
   */
  public long floorByWeight(long bytesMax) {
    long low = compacted;
    long high = latest().number() - 1;
    while (low < high) {
      long middle = (low + high) >>> 1;
      long sum = middle == compacted ? compactedWeightSum : at(middle).weightSum();
      if (latest().weightSum() - sum <= bytesMax) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /**
   * Returns the last revision that was created before {@code clusterTimeMillis}, not counting the
   * latest revision of the log. If there is none, returns the last compacted revision.
   */
  public long floorByAge(long clusterTimeMillis) {
    long low = compacted;
    long high = latest().number() - 1;
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (at(middle).clusterTimeMillis() < clusterTimeMillis) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** A hash of all revisions and events. */
  public long digest() {
    long sum = closed.sumOfDigests() + open.sumOfDigests();
    Digest digest = clock.addTo(new Digest(latest().number() - compacted).add(sum));
    return (etcdCompaction == 0 ? digest : digest.add(etcdCompaction)).value();
  }

  static long weightOf(List<Event> events) {
    long weight = REVISION_OVERHEAD_BYTES;
    for (Event event : events) {
      weight += EVENT_OVERHEAD_BYTES + bytesOf(event);
    }
    return weight;
  }

  /** For a change of a key, the size of the replaced record; for any other event, its own size. */
  private static long bytesOf(Event event) {
    return switch (event) {
      case Event.OfKey change -> {
        KeyRecord previous = change.previous();
        yield previous == null ? 0 : previous.weightBytes();
      }
      case Event.OfLock change -> change.weightBytes();
      case Event.OfElection change -> change.weightBytes();
      case Event.OfSemaphore change -> change.weightBytes();
      case Event.OfLease change -> change.weightBytes();
      case Event.OfNumber change -> change.weightBytes();
      case Event.OfNode change -> change.weightBytes();
      case Event.OfOnce change -> change.weightBytes();
      case Event.OfShard change -> change.weightBytes();
      case Event.OfMember change -> change.weightBytes();
    };
  }
}
