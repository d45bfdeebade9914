package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Invariant;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that are not compacted, each with its events and its key space. Immutable: {@link
 * #append} and {@link #compact} return a new log, in O(log n).
 *
 * <p>From level 7 on, the log has two series (ADR 48). A revision of <em>data</em> changes a key or
 * a znode. All others are revisions of <em>grants</em>, and may be compacted earlier. The keys stay
 * readable at such a revision. From level 11 on, revisions of counters may be compacted earlier
 * too, so a reader of past keys must first call {@link #ofKeys}.
 *
 * <p>Revisions are stored in chunks. Each chunk of data holds the key space at its last revision,
 * and these key spaces share their unchanged tree nodes. A read at an old revision takes the key
 * space of the chunk and undoes the chunk's few later changes.
 */
public final class EventLog {
  private record Content(
      DataSeries data, RevisionSeries grants, Revision latest, KeySpace keys, long nominalTotal) {}

  private final Content content;
  private final HistoryStart start;
  private final long etcdCompaction;
  private final RevisionClock clock;
  private final RevisionsBeforeRaise beforeRaise;

  private EventLog(
      Content content,
      HistoryStart start,
      long etcdCompaction,
      RevisionClock clock,
      RevisionsBeforeRaise beforeRaise) {
    this.content = content;
    this.start = start;
    this.etcdCompaction = etcdCompaction;
    this.clock = clock;
    this.beforeRaise = beforeRaise;
  }

  /** The log of an empty cluster, at revision 1. */
  public static EventLog start() {
    return startingAt(1, 0, Stamp.NONE, KeySpace.EMPTY, List.of());
  }

  /** Creates a log with one revision. {@code keys} are the keys after it. */
  public static EventLog startingAt(
      long number, long clusterTimeMillis, Stamp stamp, KeySpace keys, List<Event> events) {
    HistoryStart start = new HistoryStart(number - 1, number - 1, stamp.timeMillis(), keys, 0);
    return empty(start, CompactedCounters.NONE)
        .with(number, clusterTimeMillis, stamp, keys, events);
  }

  /** A log that needs its first revision. */
  static EventLog empty(HistoryStart start, CompactedCounters counters) {
    Revision none = new Revision(start.compacted(), 0, Stamp.NONE, List.of(), 0, 0);
    Content content =
        new Content(DataSeries.empty(counters), RevisionSeries.EMPTY, none, start.keys(), 0);
    return new EventLog(content, start, 0, RevisionClock.UNSET, RevisionsBeforeRaise.NONE);
  }

  /** Returns a log whose only revision has a higher number than the latest, and no events. */
  public EventLog raisedTo(long number, long clusterTimeMillis, Stamp stamp, KeySpace keys) {
    EventLog fresh = startingAt(number, clusterTimeMillis, stamp, keys, List.of());
    return new EventLog(
        fresh.content, fresh.start, 0, clock, beforeRaise.plus(this, fresh.latest()));
  }

  /** Returns a log with only the latest revision, and with {@link KeySpace#UNLOADED}. */
  public EventLog unloaded() {
    Revision last = latest();
    return startingAt(
            last.number(), last.clusterTimeMillis(), last.stamp(), KeySpace.UNLOADED, last.events())
        .withClock(clock)
        .withEtcdCompaction(etcdCompaction);
  }

  /** Returns this log with the rules of level 7 for all later revisions. */
  public EventLog split() {
    if (start.splitFrom() != 0) {
      return this;
    }
    HistoryStart split =
        new HistoryStart(
            compacted(),
            grantsCompacted(),
            start.timeMillis(),
            start.keys(),
            latest().number() + 1);
    return new EventLog(content, split, etcdCompaction, clock, beforeRaise);
  }

  HistoryStart oldEnd() {
    return start;
  }

  CompactedCounters counters() {
    return content.data.counters();
  }

  /**
   * The revision that follows {@code number}; null if there is none, or if it is lost. If there is
   * one, no later revision of data is lost. Until the next compaction this also finds the {@link
   * RevisionsBeforeRaise}, which differ between members, so use it only for watches.
   */
  public @Nullable Revision after(long number) {
    return contains(number + 1) ? at(number + 1) : beforeRaise.after(number);
  }

  /** The latest revision. */
  public Revision latest() {
    return content.latest;
  }

  /** The keys at the latest revision. */
  public KeySpace keys() {
    return content.keys;
  }

  /** The last compacted revision; the next one is the oldest in the log. */
  public long compacted() {
    return start.compacted();
  }

  /** After this revision, the log has the events of all kinds. */
  public long grantsCompacted() {
    return start.grantsCompacted();
  }

  /** After this revision, the log has all events of {@code selection}. */
  public long compactedFor(Selection selection) {
    if (selection.topic() != null) {
      return grantsCompacted();
    }
    return counters().upTo() > 0 && counters().overlaps(selection.names())
        ? counters().upTo()
        : compacted();
  }

  /** After this revision, the log has the changes of all keys. */
  public long countersCompacted() {
    return Math.max(compacted(), counters().upTo());
  }

  /** The part of this log that has all changes of the keys in {@code range}. */
  public EventLog ofKeys(KeyRange range) {
    return counters().overlaps(range) ? compact(countersCompacted()) : this;
  }

  /** The part of this log that has all changes of the keys that a revision has changed. */
  public EventLog ofKeysChangedAt(long number) {
    if (!contains(number) || number > countersCompacted()) {
      return this;
    }
    boolean isKept =
        dataFrom(number) == number
            && at(number).events().stream()
                .noneMatch(event -> event instanceof Event.OfKey of && counters().covers(of.key()));
    return isKept ? this : compact(countersCompacted());
  }

  /** The part of this log that has the events of all kinds. */
  public EventLog completePart() {
    return compact(grantsCompacted());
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
    return Math.max(compacted() + 1, etcdCompaction);
  }

  /** Returns this log with another {@link #etcdCompaction}. */
  public EventLog withEtcdCompaction(long revision) {
    return new EventLog(content, start, revision, clock, beforeRaise);
  }

  public RevisionClock clock() {
    return clock;
  }

  public EventLog withClock(RevisionClock changed) {
    return new EventLog(content, start, etcdCompaction, changed, beforeRaise);
  }

  /** The earliest wall-clock time for which {@link #revisionAt} has a result; 0 for none. */
  public long oldestTimeMillis() {
    return start.timeMillis() > 0 ? start.timeMillis() : clock.firstMillis();
  }

  /**
   * The revision that was the latest one at a wall-clock time, or an earlier one with the same
   * data. Returns 0 if that revision is compacted, or if revisions had no times yet.
   */
  public long revisionAt(long timeMillis) {
    long oldestTime = oldestTimeMillis();
    if (oldestTime == 0 || timeMillis < oldestTime) {
      return 0;
    }
    long found = lastNotAfter(timeMillis);
    return found > grantsCompacted() ? found : Math.max(compacted() + 1, dataUpTo(found));
  }

  /**
   * The last revision that has no time, or a time that is not after {@code timeMillis}. If there is
   * none, returns the last compacted revision.
   */
  public long lastNotAfter(long timeMillis) {
    return last(compacted(), latest().number(), number -> timeMillisOf(number) <= timeMillis);
  }

  /** A compacted revision of grants has the time of the data that it has left unchanged. */
  private long timeMillisOf(long number) {
    StoredRevision known =
        number > grantsCompacted() ? ceiling(number) : content.data.floor(number);
    return known == null ? start.timeMillis() : known.stamp().timeMillis();
  }

  /** Whether {@code revision} exists, and its data can be read. */
  public boolean contains(long revision) {
    return revision > compacted() && revision <= latest().number();
  }

  /**
   * The revision with this number; the log must {@linkplain #contains contain} it. A compacted
   * revision of grants has no events and no stamp, and the cluster time of the next known one.
   */
  public Revision at(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted());
    StoredRevision found = ceiling(number);
    return found.number() == number
        ? found.unpacked()
        : new Revision(number, found.clusterTimeMillis(), Stamp.NONE, List.of(), 0, 0);
  }

  private StoredRevision ceiling(long number) {
    if (number == latest().number()) {
      return latest();
    }
    StoredRevision data = content.data.ceiling(number);
    StoredRevision grants =
        data != null && data.number() == number ? null : content.grants.ceiling(number);
    return grants == null || data != null && data.number() < grants.number()
        ? Invariant.present(data, "the latest revision is in a series")
        : grants;
  }

  /** The last revision up to {@code number} that may change data; a compacted one for none. */
  public long dataUpTo(long number) {
    StoredRevision found = content.data.floor(number);
    return found == null ? compacted() : found.number();
  }

  /** The first revision from {@code number} on that may change data; a future one for none. */
  public long dataFrom(long number) {
    StoredRevision found = content.data.ceiling(number);
    return found == null ? latest().number() + 1 : found.number();
  }

  /** The keys at a revision; the log must {@linkplain #contains contain} it. */
  public KeySpace keysAt(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted());
    if (number == latest().number()) {
      return keys();
    }
    long changed = dataUpTo(number);
    RevisionChunk chunk = contains(changed) ? content.data.chunkFrom(changed) : null;
    return chunk == null ? start.keys() : chunk.keysAt(changed);
  }

  /**
   * As {@link #keysAt(long)}. The chunks differ between members, so this method charges for all
   * later changes that can share a chunk with the revision.
   */
  public KeySpace keysAt(long number, WorkMeter meter) {
    RevisionCursor revisions = dataAfter(number - 1);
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

  /** The keys from which a snapshot's reader computes those of all later revisions. */
  public KeySpace oldestKeys() {
    return counters().removeFrom(keysAt(compacted() + 1));
  }

  /** An upper bound of the number of changes of data after a revision that the log contains. */
  public long eventsAfterMax(long number) {
    return content.data.weightAfter(number) / RevisionWeights.EVENT_BYTES;
  }

  /** A cursor before a revision; the log must {@linkplain #contains contain} it. */
  public RevisionCursor from(long number) {
    Invariant.check(contains(number), "the log contains the revision", number, compacted());
    return new RevisionCursor(content.data, content.grants, number);
  }

  /** A cursor after a revision that skips the revisions of grants. */
  public RevisionCursor dataAfter(long number) {
    return new RevisionCursor(content.data, RevisionSeries.EMPTY, number + 1);
  }

  /** The size of the log, as the quota counts it. */
  public long weightBytes() {
    return content.data.weight() + content.grants.weight();
  }

  /** The part of {@link #weightBytes} before a revision. */
  public long weightBefore(long number) {
    return weightBytes() - weightAfter(number - 1);
  }

  /** The part of {@link #weightBytes} after a revision. */
  public long weightAfter(long number) {
    return content.data.weightAfter(number) + content.grants.weightAfter(number);
  }

  /**
   * The {@linkplain RevisionWeights#nominal nominal weight} after a revision from {@link
   * #grantsCompacted} on.
   */
  public long nominalWeightAfter(long number) {
    return number == latest().number()
        ? 0
        : content.nominalTotal - ceiling(number + 1).nominalBefore();
  }

  /**
   * How much {@link #weightBytes} grows when a revision with one change of a key is appended.
   *
   * @param previousWeight the size of the record that the change replaces; 0 if the key is new
   */
  public static long weightOfAppend(long previousWeight) {
    return RevisionWeights.REVISION_BYTES + weightOfChange(previousWeight);
  }

  /** As {@link #weightOfAppend}, for a further change in the same revision. */
  public static long weightOfChange(long previousWeight) {
    return RevisionWeights.EVENT_BYTES + previousWeight;
  }

  public EventLog append(long clusterTimeMillis, Stamp stamp, KeySpace keys, List<Event> events) {
    Invariant.check(!events.isEmpty(), "a revision changes something");
    return with(latest().number() + 1, clusterTimeMillis, stamp, keys, events);
  }

  /** Adds a revision after the latest, or after compacted revisions of grants. */
  EventLog with(
      long number, long clusterTimeMillis, Stamp stamp, KeySpace keys, List<Event> events) {
    boolean isSplit = start.isSplitAt(number);
    boolean ofGrants = isSplit && !RevisionWeights.changesData(events);
    DataSeries data = content.data;
    RevisionSeries grants = content.grants;
    long weightBefore = ofGrants ? grants.totalWeight() : data.totalWeightBefore(number);
    Revision next =
        new Revision(number, clusterTimeMillis, stamp, events, weightBefore, content.nominalTotal);
    long nominal = events.isEmpty() ? 0 : RevisionWeights.nominal(events);
    if (!ofGrants) {
      long weight = isSplit ? RevisionWeights.ofUnpacked(events, nominal) : nominal;
      data = data.append(next, weight, keys);
    } else if (RevisionWeights.isPacked(events, nominal)) {
      PackedRevision packed = PackedRevision.of(next);
      grants =
          grants.append(packed, RevisionWeights.ofPacked(packed.events(), nominal), KeySpace.EMPTY);
    } else {
      grants = grants.append(next, RevisionWeights.ofUnpacked(events, nominal), KeySpace.EMPTY);
    }
    Content grown = new Content(data, grants, next, keys, content.nominalTotal + nominal);
    return new EventLog(grown, start, etcdCompaction, clock, beforeRaise);
  }

  /**
   * Returns this log without the revisions up to and including {@code upTo}. The latest revision
   * always stays.
   */
  public EventLog compact(long upTo) {
    long floor = Math.min(upTo, latest().number() - 1);
    if (floor <= compacted()) {
      return this;
    }
    long oldest = floor + 1;
    KeySpace oldestKeys = dataFrom(oldest) == oldest ? KeySpace.EMPTY : keysAt(oldest);
    return from(
        content.data,
        new HistoryStart(
            floor,
            Math.max(floor, grantsCompacted()),
            timeMillisOf(oldest),
            oldestKeys,
            start.splitFrom()));
  }

  /** As {@link #compact}, only for the revisions of grants. */
  public EventLog compactGrants(long upTo) {
    StoredRevision last = content.grants.floor(Math.min(upTo, latest().number() - 1));
    return last == null
        ? this
        : from(
            content.data,
            new HistoryStart(
                compacted(), last.number(), start.timeMillis(), start.keys(), start.splitFrom()));
  }

  /**
   * As {@link #compact}, only for the revisions of counters and of grants. It reads each revision
   * of data between {@link #countersCompacted} and {@code upTo}.
   */
  public EventLog compactCounters(long upTo) {
    long end = dataUpTo(Math.min(upTo, latest().number() - 1) + 1);
    if (end <= countersCompacted() + 1) {
      return this;
    }
    DataSeries data = content.data.withoutCountersBefore(end);
    KeySpace oldestKeys = data.counters().removeFrom(keysAt(compacted() + 1));
    long grants = Math.max(grantsCompacted(), end - 1);
    return from(
        data,
        new HistoryStart(compacted(), grants, start.timeMillis(), oldestKeys, start.splitFrom()));
  }

  private EventLog from(DataSeries data, HistoryStart later) {
    Content kept =
        new Content(
            data.from(later.compacted() + 1),
            content.grants.from(later.grantsCompacted() + 1),
            latest(),
            keys(),
            content.nominalTotal);
    return new EventLog(kept, later, etcdCompaction, clock, RevisionsBeforeRaise.NONE);
  }

  /**
   * Compacts until at most {@code bytesMax} remain: first grants, and then data. The revisions
   * after {@code upTo} stay.
   */
  public EventLog shrink(long bytesMax, long upTo) {
    EventLog thinned = shrinkGrants(bytesMax, upTo);
    return thinned.compact(Math.min(upTo, thinned.floorByWeight(bytesMax)));
  }

  /** As {@link #shrink}, but compacts no data. */
  public EventLog shrinkGrants(long bytesMax, long upTo) {
    long room = bytesMax - content.data.weight();
    long grants =
        last(grantsCompacted(), upTo, number -> content.grants.weightAfter(number - 1) > room);
    return compactGrants(grants);
  }

  /**
   * Returns the lowest revision to pass to {@link #compact} so that at most {@code bytesMax} bytes
   * remain. Never returns the latest revision, even if that revision alone exceeds the limit.
   */
  public long floorByWeight(long bytesMax) {
    return last(compacted(), latest().number() - 1, number -> weightAfter(number - 1) > bytesMax);
  }

  /** As {@link #floorByWeight} with nominal weights, but at least {@link #grantsCompacted}. */
  public long floorByNominalWeight(long bytesMax) {
    return last(
        grantsCompacted(),
        latest().number() - 1,
        number -> nominalWeightAfter(number - 1) > bytesMax);
  }

  /**
   * Returns the last revision that was created before {@code clusterTimeMillis}, not counting the
   * latest revision of the log. If there is none, returns the last compacted revision.
   */
  public long floorByAge(long clusterTimeMillis) {
    return last(
        compacted(),
        latest().number() - 1,
        number -> ceiling(number).clusterTimeMillis() < clusterTimeMillis);
  }

  /** A binary search for the last revision that matches; {@code after} if none does. */
  private static long last(long after, long upTo, LongPredicate matches) {
    long low = after;
    long high = low < upTo && matches.test(low + 1) ? upTo : low;
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (matches.test(middle)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** A hash of all revisions and events. */
  public long digest() {
    long sum = content.data.sumOfDigests() + content.grants.sumOfDigests();
    Digest digest = start.addTo(clock.addTo(new Digest(latest().number() - compacted()).add(sum)));
    counters().addTo(digest);
    return (etcdCompaction == 0 ? digest : digest.add(etcdCompaction)).value();
  }
}
