package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding.Attach;
import io.lockstep.kv.command.LeaseBinding.Detach;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A state machine for tests. Each command is one log entry, which is applied and published at once.
 * Cluster time passes only when a test calls {@link #after}.
 */
public final class TestMachine {
  /** The node that waits for grants on behalf of clients. */
  public static final Server SERVER = new Server(new NodeId("n1"), 1);

  public final KvStateMachine machine;
  public long now = 1_000;
  public long term = 1;

  /** The wall clock of the leader; 0 if requests do not state it. */
  public long leaderWallMillis;

  private long index;

  public TestMachine() {
    this(new SafetyRules());
  }

  public TestMachine(SafetyRules rules) {
    machine = new KvStateMachine(() -> {}, rules);
  }

  /** Returns a cluster at the newest level, like a new cluster after its first election. */
  public static TestMachine newest() {
    return newest(new SafetyRules());
  }

  public static TestMachine newest(SafetyRules rules) {
    TestMachine cluster = new TestMachine(rules);
    cluster.apply(new RaiseLevel(Level.NEWEST));
    return cluster;
  }

  private TestMachine(KvStateMachine machine) {
    this.machine = machine;
    index = machine.view().appliedIndex();
    now = machine.view().clusterTimeMillis();
  }

  /**
   * Returns a new cluster that was restored from a backup of this one, a minute later.
   *
   * @param above a revision that the new cluster must start above; 0 for none
   */
  public TestMachine restored(long above) {
    State before = ((KvSnapshot) machine.snapshot()).state();
    return restoredAt(restoreMillis(before), above);
  }

  /** Returns a member that has loaded a snapshot of this one. */
  public TestMachine restarted() {
    TestMachine copy = new TestMachine(Chunks.restored(Chunks.of(machine)));
    copy.now = now;
    copy.leaderWallMillis = leaderWallMillis;
    return copy;
  }

  /** A wall-clock time at which {@code state} can be restored, also after an earlier restore. */
  static long restoreMillis(State state) {
    long lastRestore =
        state.sequencesAndFences().firstValues().stamp() >> Sequence.STAMP_COUNT_BITS;
    return Math.max(EpochOffset.savedMillis(state), lastRestore) + 60_000;
  }

  /** As {@link #restored}, on a machine whose clock shows {@code wallMillis}. */
  public TestMachine restoredAt(long wallMillis, long above) {
    State before = ((KvSnapshot) machine.snapshot()).state();
    KvSnapshot newEpoch =
        new KvSnapshot(NewEpoch.begin(before, wallMillis, above, before.revision()));
    KvStateMachine restored = Chunks.restored(Chunks.of(newEpoch));
    assertEquals(newEpoch.state().digest(), restored.view().stateHash());
    return new TestMachine(restored);
  }

  public static Bytes b(String text) {
    return Bytes.utf8(text);
  }

  public long nextIndex() {
    return index + 1;
  }

  public TestMachine after(long millis) {
    now += millis;
    return this;
  }

  /** Applies an empty entry, which only advances the cluster time. */
  public AppliedResult tick() {
    return entry(EntryKind.EMPTY, Bytes.EMPTY);
  }

  public AppliedResult entry(EntryKind kind, Bytes payload) {
    index++;
    AppliedResult applied = machine.apply(new Entry(index, term, now, kind, payload));
    machine.publish();
    return applied;
  }

  public Result apply(Command command) {
    return submit(command).result();
  }

  public AppliedResult submit(Command command) {
    Request request = new Request("anonymous", null, command, leaderWallMillis);
    return entry(EntryKind.COMMAND, RequestCodec.encode(request));
  }

  /** Applies a change of users or roles that must succeed. */
  public void administer(AccessChange change) {
    Command command = new Command.ChangeAccess(0, change);
    Request request = new Request(Principal.ADMINISTRATOR.text(), null, command, leaderWallMillis);
    AppliedResult applied = entry(EntryKind.COMMAND, RequestCodec.encode(request));
    assertInstanceOf(Result.AccessChanged.class, applied.result());
  }

  /** Submits a request with an idempotency key. The fingerprint comes from the command's text. */
  public AppliedResult submit(String key, Command command) {
    return submit(new RequestKey("me", b(key), digestOf(command)), command);
  }

  public AppliedResult submit(RequestKey key, Command command) {
    return entry(EntryKind.COMMAND, RequestCodec.encode(new Request("me", key, command)));
  }

  private static Bytes digestOf(Command command) {
    return b(Integer.toHexString(command.toString().hashCode()));
  }

  /** Compacts as a leader would. */
  public void compactIfDue() {
    Command.Compact due = view().compaction();
    if (due.revision() > view().compactedRevision()
        || due.grantsRevision() > 0
        || due.countersRevision() > 0) {
      apply(due);
    }
  }

  public KvView view() {
    return machine.view();
  }

  public long revision() {
    return view().revision();
  }

  /** Applies a command and checks the type of its result. */
  public <T extends Result> T apply(Class<T> kind, Command command) {
    return assertInstanceOf(kind, apply(command));
  }

  public static Put put(String key, String value) {
    return put(key, value, new Always());
  }

  public static Put put(String key, String value, KeyCondition condition) {
    return new Put(b(key), b(value), "text/plain", new Detach(), condition, List.of(), false);
  }

  public static Put put(String key, String value, LeaseId lease) {
    return new Put(
        b(key), b(value), "text/plain", new Attach(lease), new Always(), List.of(), false);
  }

  public static Put guarded(String key, String value, LockGuard... guards) {
    return new Put(
        b(key), b(value), "text/plain", new Detach(), new Always(), List.of(guards), false);
  }

  public static Delete delete(String key) {
    return new Delete(b(key), new Always(), List.of(), false);
  }

  public static LockAcquire acquire(String lock, LeaseId lease, long waitMillis) {
    return AcquireRequests.exclusive(
        b(lock), new ExistingLease(lease), "owner", waitMillis, SERVER, false, 7);
  }

  /** Builds an acquire request that stays in the queue even if the client's node stops. */
  public static LockAcquire acquireKept(String lock, LeaseId lease, long waitMillis) {
    return AcquireRequests.exclusive(
        b(lock), new ExistingLease(lease), "owner", waitMillis, SERVER, true, 7);
  }

  public static LockAcquire acquireOwn(String lock, long ttlMillis, long waitMillis) {
    return AcquireRequests.exclusive(
        b(lock), new OwnLease(ttlMillis), "owner", waitMillis, SERVER, false, 7);
  }

  public static LockRelease release(String lock, long token) {
    return new LockRelease(b(lock), new ByToken(token));
  }

  public static Renew renew(LeaseId lease) {
    return new Renew(List.of(new OfLease(lease)));
  }

  public Result setLimit(Limit limit, long value) {
    return apply(new SetLimits(new TreeMap<>(Map.of(limit, value))));
  }

  public LeaseId lease(long ttlMillis) {
    return apply(LeaseGranted.class, new LeaseGrant(ttlMillis, 99)).lease();
  }

  public LockGranted lock(String lock, LeaseId lease) {
    return apply(LockGranted.class, acquire(lock, lease, 0));
  }

  public RenewalResult renewLease(LeaseId lease) {
    return apply(Renewed.class, renew(lease)).results().getFirst();
  }

  /** The value of a key; null if the key does not exist. */
  public String value(String key) {
    KeyRecord record = view().get(b(key));
    return record == null ? null : record.value().utf8();
  }

  /** The token of a lock's holder; 0 if the lock is free. */
  public long holderToken(String lock) {
    var view = view().lock(LockName.lock(b(lock)), 0);
    return view == null || view.holder() == null ? 0 : view.holder().token();
  }

  public List<Event> events(long revision) {
    return view().events().at(revision).events();
  }
}
