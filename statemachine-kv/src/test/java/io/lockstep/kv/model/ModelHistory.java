package io.lockstep.kv.model;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.watch.ActualWeight;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.kv.watch.Event.NumberKind;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The revisions, each with its events and a full copy of the keys after it. */
public final class ModelHistory {
  public record RevisionState(
      long revision, long time, Stamp stamp, TreeMap<Bytes, KeyRecord> keys, List<Event> events) {
    long weight() {
      long sum = events.isEmpty() ? 0 : 1200;
      for (Event event : events) {
        sum += 100;
        if (event instanceof Event.OfKey ofKey) {
          sum += ofKey.previous() == null ? 0 : ModelKeys.weight(ofKey.previous());
        } else {
          sum += event.weightBytes();
        }
      }
      return sum;
    }
  }

  private final KvModel model;
  private final List<Event> openEvents = new ArrayList<>();

  /** All revisions, including the compacted ones. */
  public final List<RevisionState> all = new ArrayList<>();

  /** The weight of each revision in bytes. */
  private final List<Long> weights = new ArrayList<>();

  public long compacted;

  /** The revisions that may leave the history early, and the last one that has. */
  private final TreeSet<Long> ofGrants = new TreeSet<>();

  private long lastThinned;

  /** The revision of the latest compaction through etcd's API. */
  long etcdCompaction;

  ModelHistory(KvModel model) {
    this.model = model;
    add(new RevisionState(1, 0, Stamp.NONE, new TreeMap<>(), List.of()));
  }

  private void add(RevisionState state) {
    all.add(state);
    boolean isSplit = model.level >= 7 && !state.events().isEmpty();
    weights.add(isSplit ? ActualWeight.of(state.events()) : state.weight());
    if (isSplit
        && state.events().stream()
            .noneMatch(one -> one instanceof Event.OfKey || one instanceof Event.OfNode)) {
      ofGrants.add(state.revision());
    }
  }

  public long revision() {
    return all.size();
  }

  /** Skips to {@code target}. The skipped revisions count as compacted. */
  Result raise(long target) {
    if (model.level < 3) {
      return new Failure.LevelTooLow(3);
    }
    while (revision() < target) {
      compacted = revision();
      etcdCompaction = 0;
      add(
          new RevisionState(
              next(), model.now, model.clock.stamp(), at(revision()).keys(), List.of()));
    }
    return new Result.Done();
  }

  /** The revision that the pending events will get. */
  long next() {
    return revision() + 1;
  }

  long latestRevision() {
    return openEvents.isEmpty() ? revision() : next();
  }

  public RevisionState at(long revision) {
    return all.get((int) revision - 1);
  }

  /** The keys at a revision; null if it is compacted or in the future. */
  @Nullable Map<Bytes, KeyRecord> keysAt(long revision) {
    return revision >= oldest() && revision <= revision() ? at(revision).keys() : null;
  }

  /** The oldest revision that etcd's API can read. */
  long oldest() {
    return Math.max(compacted + 1, etcdCompaction);
  }

  void key(KeyChange change, Bytes key, @Nullable KeyRecord current, @Nullable KeyRecord previous) {
    openEvents.add(new Event.OfKey(next(), openEvents.size(), change, key, current, previous));
  }

  void election(
      ElectionChange change,
      ModelLocks.Lock lock,
      ModelLocks.@Nullable Grant grant,
      @Nullable LockTimes times) {
    boolean hasValue = change == ElectionChange.ELECTED || change == ElectionChange.VALUE;
    openEvents.add(
        new Event.OfElection(
            next(),
            openEvents.size(),
            change,
            lock.name.text(),
            grant == null ? 0 : grant.token(),
            grant == null ? "" : grant.owner(),
            grant == null ? null : grant.lease(),
            hasValue && grant != null ? grant.value() : Bytes.EMPTY,
            lock.queue.size(),
            times));
  }

  void lock(LockChange change, ModelLocks.Lock lock, ModelLocks.@Nullable Grant grant) {
    lock(change, lock, grant, "", null);
  }

  void lock(
      LockChange change,
      ModelLocks.Lock lock,
      ModelLocks.@Nullable Grant grant,
      String reason,
      @Nullable LockTimes measured) {
    LockTimes times = model.level >= 6 ? measured : null;
    if (lock.name.kind() == LockKind.ELECTION) {
      ElectionChange electionChange =
          switch (change) {
            case ACQUIRED -> ElectionChange.ELECTED;
            case RELEASED, EXPIRED, FORCED -> ElectionChange.VACANT;
            case QUEUE -> ElectionChange.CANDIDATES;
          };
      election(electionChange, lock, grant, times);
      return;
    }
    if (lock.name.kind() == LockKind.SEMAPHORE) {
      openEvents.add(
          new Event.OfSemaphore(
              next(),
              openEvents.size(),
              change,
              lock.name.text(),
              grant == null ? 0 : grant.token(),
              grant == null ? "" : grant.owner(),
              grant == null ? null : grant.lease(),
              grant == null ? 0 : grant.waiter().acquire.request().permits().count(),
              ModelPermits.held(lock),
              lock.queue.size(),
              times));
      return;
    }
    openEvents.add(
        new Event.OfLock(
            next(),
            openEvents.size(),
            change,
            lock.name.text(),
            grant == null ? LockMode.EXCLUSIVE : grant.mode(),
            grant == null ? 0 : grant.token(),
            grant == null ? "" : grant.owner(),
            grant == null ? null : grant.lease(),
            lock.queue.size(),
            reason,
            times));
  }

  void granted(ModelLocks.Lock lock, ModelLocks.Grant grant) {
    ModelLocks.Waiter waiter = grant.waiter();
    waiter.waited = model.level >= 6 ? model.now - waiter.since : 0;
    lock(
        LockChange.ACQUIRED, lock, grant, "", new LockTimes(Outcome.GRANTED, waiter.waited, 0, ""));
  }

  void ended(ModelLocks.Lock lock, ModelLocks.Grant grant, GrantEnd end, String reason) {
    LockChange change =
        switch (end) {
          case RELEASED, REVOKED -> LockChange.RELEASED;
          case EXPIRED -> LockChange.EXPIRED;
          case FORCED -> LockChange.FORCED;
        };
    LockTimes times =
        new LockTimes(
            Outcome.valueOf(end.name()), grant.waiter().waited, model.now - grant.since(), "");
    lock(change, lock, grant, reason, times);
  }

  void node(ZnodeEvent change) {
    openEvents.add(new Event.OfNode(next(), openEvents.size(), change));
  }

  /** The parent's ACL in the last pending event; null if that is no change of a node. */
  @Nullable Acl lastParentAcl() {
    return !openEvents.isEmpty() && openEvents.getLast() instanceof Event.OfNode last
        ? last.node().parentAcl()
        : null;
  }

  void lease(LeaseEnd end, LeaseId lease) {
    openEvents.add(new Event.OfLease(next(), openEvents.size(), end, lease));
  }

  void member(MemberChange change, NodeId id, MemberRole role, String address) {
    openEvents.add(new Event.OfMember(next(), openEvents.size(), change, id, role, address));
  }

  void number(NumberKind kind, Bytes name, long value) {
    openEvents.add(new Event.OfNumber(next(), openEvents.size(), kind, name, value));
  }

  void once(OnceChange change, Bytes name, Bytes period, long token) {
    openEvents.add(new Event.OfOnce(next(), openEvents.size(), change, name, period, token));
  }

  void shards(
      ShardChange change,
      ModelGroup group,
      String worker,
      @Nullable LeaseId lease,
      List<Integer> shards,
      String reason) {
    long token = change == ShardChange.ACQUIRED ? next() : 0;
    openEvents.add(
        new Event.OfShard(
            next(),
            openEvents.size(),
            change,
            group.name,
            group.announced,
            worker,
            lease,
            shards,
            token,
            reason));
  }

  /** Completes a revision with the pending events, if there are any. */
  void close() {
    if (!openEvents.isEmpty()) {
      add(
          new RevisionState(
              next(),
              model.now,
              model.clock.stamp(),
              new TreeMap<>(model.keys.records),
              List.copyOf(openEvents)));
      openEvents.clear();
    }
  }

  /** A refused transaction has no events. */
  void discardOpenEvents() {
    openEvents.clear();
  }

  /** The weight of the pending events. Below the fourth level, each counts as a revision. */
  long openWeight() {
    long sum = 0;
    for (Event event : openEvents) {
      KeyRecord previous = event instanceof Event.OfKey ofKey ? ofKey.previous() : null;
      sum += (model.level < 4 ? 1300 : 100) + (previous == null ? 0 : ModelKeys.weight(previous));
      sum += event instanceof Event.OfNode ? event.weightBytes() : 0;
    }
    return sum;
  }

  /**
   * Contract (Revisions and history): the last revisions stay readable, unless they alone fill a
   * quarter of the quota.
   */
  void compact(long upTo) {
    long allowed = revision() - model.limits.historyRevisionsMin();
    while (compacted < Math.min(upTo, revision() - 1)
        && (compacted < allowed || weight() > model.limits.historyBytesMax())) {
      compacted++;
    }
  }

  Result compactForEtcd(long revision) {
    if (revision > revision() || revision <= etcdCompaction) {
      return new Failure.RevisionUnreadable(revision, oldest(), revision());
    }
    etcdCompaction = revision;
    long quota = model.limits.quotaBytes();
    if (quota > 0 && quota - model.usedBytes() < quota / 8) {
      compact(revision - 1);
    }
    return new Result.Done();
  }

  /** The number of bytes by which the history exceeds its share of the quota. */
  long excessBytes() {
    return model.level >= 2 ? Math.max(0, weight() - model.limits.historyBytesMax()) : 0;
  }

  /** Compacts old revisions if the state is larger than the quota. */
  void compactIfFull() {
    long excess =
        model.limits.quotaBytes() == 0 ? 0 : model.usedBytes() - model.limits.quotaBytes();
    if (model.level >= 2 && excess > 0) {
      long allowed = Math.max(model.limits.historyBytesMax(), weight() - excess);
      // No revision leaves earlier than it would at level 6.
      long last = revision() - 1;
      for (long kept = at(revision()).weight(); last > grantsCompacted(); last--) {
        kept += at(last).weight();
        if (kept > allowed) {
          break;
        }
      }
      for (long revision : ofGrants.subSet(grantsCompacted(), false, last, true)) {
        if (weight() > allowed) {
          weights.set((int) revision - 1, 0L);
          lastThinned = revision;
        }
      }
      while (compacted < last && weight() > allowed) {
        compacted++;
      }
    }
  }

  long weight() {
    long sum = 0;
    for (long revision = compacted + 1; revision <= revision(); revision++) {
      sum += weights.get((int) revision - 1);
    }
    return sum;
  }

  public long grantsCompacted() {
    return Math.max(compacted, lastThinned);
  }

  boolean isThinned(long revision) {
    return revision <= lastThinned && ofGrants.contains(revision);
  }

  long weightOf(long revision) {
    return weights.get((int) revision - 1);
  }
}
