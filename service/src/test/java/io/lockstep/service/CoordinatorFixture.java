package io.lockstep.service;

import io.lockstep.kv.KvStateMachine;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.AppliedSnapshot;
import io.lockstep.raft.node.ChangeCompletion;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.node.ReadCompletion;
import io.lockstep.raft.node.Timing;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator with a real state machine and a simulated clock. The test controls the results of
 * its log and its connections.
 */
final class CoordinatorFixture {
  static final NodeId SELF = new NodeId("n1");
  static final NodeId OTHER = new NodeId("n2");
  static final NodeId THIRD = new NodeId("n3");
  static final long START = 7;
  final ManualTime time = new ManualTime();
  final List<Proposed> proposed = new ArrayList<>();
  final List<ReadCompletion> reads = new ArrayList<>();
  final List<Sent> sent = new ArrayList<>();
  final List<String> transfers = new ArrayList<>();
  final List<NodeId> quietFollowers = new ArrayList<>();

  /** The timing of all committed proposals. */
  Timing timing = new Timing(10, 20, 30, 40);

  final KvStateMachine states;
  final Coordinator coordinator;
  Room room = Room.AMPLE;
  boolean shortOfMemory;
  boolean behind;
  boolean quiet;
  LevelSupport levelSupport = LevelSupport.FRESH;
  long forceNanos;
  long term = 1;
  @Nullable NodeId leader = SELF;
  Membership membership = new Membership(List.of(SELF));
  boolean connected = true;
  private @Nullable NodeId absent;
  @Nullable NodeId starting;
  long clusterTimeMillis = 1_000;
  long confirmedAtNanos = RaftStatus.NEVER;
  long confirmedClusterTimeMillis;
  private long index;
  private final long startNanos = time.nanoTime();
  long wallMillis = 1_000_000;
  long nonces = 100;

  /** A proposal that has no result yet. */
  record Proposed(Bytes payload, ProposalCompletion<AppliedResult> completion) {
    Command command() {
      return request().command();
    }

    Request request() {
      return RequestCodec.decode(payload);
    }
  }

  /** A message that was passed to the transport. */
  record Sent(NodeId to, ServiceMessage message) {}

  /** The answers to a request; a list, so that a second answer is noticed. */
  static final class Answers implements SubmissionCallback {
    final List<SubmissionResult> all = new ArrayList<>();

    @Override
    public void answer(SubmissionResult answer) {
      all.add(answer);
    }

    SubmissionResult only() {
      if (all.size() != 1) {
        throw new AssertionError("expected one answer, not " + all);
      }
      return all.get(0);
    }

    Timing timing() {
      return done().timing();
    }

    OptionalLong countedFromNanos() {
      return done().countedFromNanos();
    }

    private SubmissionResult.Done done() {
      return (SubmissionResult.Done) only();
    }

    AppliedResult applied() {
      return done().applied();
    }
  }

  /** The outcomes of a read. */
  static final class ReadAnswers implements ReadCallback {
    int current;
    final List<RequestRefusal> refused = new ArrayList<>();

    @Override
    public void current() {
      current++;
    }

    @Override
    public void refused(RequestRefusal refusal) {
      refused.add(refusal);
    }
  }

  CoordinatorFixture() {
    this(CoordinatorOptions.DEFAULT, 0);
  }

  CoordinatorFixture(CoordinatorOptions options, long quotaBytes) {
    this(options, quotaBytes, AuthMode.OFF);
  }

  CoordinatorFixture(CoordinatorOptions options, long quotaBytes, AuthMode initialAuthMode) {
    this(options, quotaBytes, initialAuthMode, new SafetyRules());
  }

  CoordinatorFixture(
      CoordinatorOptions options, long quotaBytes, AuthMode initialAuthMode, SafetyRules rules) {
    this(rules, options, quotaBytes, initialAuthMode);
    // As the only voter, the node learns the time now. So a test can add members that are silent.
    reportClock(OTHER, wallMillis, /* agreedMillis= */ 0);
  }

  /** A node that does not know the cluster's wall time yet. */
  static CoordinatorFixture restarted() {
    return new CoordinatorFixture(new SafetyRules(), CoordinatorOptions.DEFAULT, 0, AuthMode.OFF);
  }

  private CoordinatorFixture(
      SafetyRules rules, CoordinatorOptions options, long quotaBytes, AuthMode initialAuthMode) {
    states = new KvStateMachine(this::published, rules);
    coordinator =
        new Coordinator(
            new CoordinatorParts(
                SELF,
                START,
                new TestLog(),
                states::view,
                new TestTransport(),
                time,
                time,
                () -> nonces++,
                () -> wallMillis,
                quotaBytes,
                initialAuthMode,
                List::of,
                () -> null,
                new HostInfo(
                    "", "", () -> -1, () -> null, "", ClientPorts.NONE, null, () -> levelSupport),
                new IdRules()),
            options);
  }

  /** Delivers the answer to a query for the clock of a member, after no delay. */
  void reportClock(NodeId from, long ownMillis, long agreedMillis) {
    long now = TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos);
    arrive(from, new ServiceMessage.ClockAnswer(START, now, ownMillis, agreedMillis));
  }

  /** Replaces the state with that of a snapshot. */
  void install(List<Bytes> snapshot) throws IOException {
    states.restore(Chunks.source(snapshot));
    states.publish();
    index = states.view().appliedIndex();
    clusterTimeMillis = states.view().clusterTimeMillis();
  }

  private void published() {
    if (coordinator != null) {
      coordinator.published();
    }
  }

  Answers submit(Command command, long deadlineMillis) {
    Answers answers = new Answers();
    coordinator.submit(new Request("t", null, command), time.in(deadlineMillis), answers);
    return answers;
  }

  Answers submitKeyed(Command command, String key) {
    Answers answers = new Answers();
    RequestKey requestKey = new RequestKey("t", Bytes.utf8(key), Bytes.EMPTY);
    coordinator.submit(new Request("t", requestKey, command), time.in(5_000), answers);
    return answers;
  }

  ReadAnswers read(long deadlineMillis) {
    ReadAnswers answers = new ReadAnswers();
    coordinator.read(time.in(deadlineMillis), answers);
    return answers;
  }

  /** Applies all pending proposals as one batch. */
  void commit() {
    commit(states::publish);
  }

  /** Returns the results before the state shows them, as it can happen on a follower. */
  void commitWithoutPublishing() {
    commit(() -> {});
  }

  private void commit(Runnable publish) {
    List<Proposed> batch = List.copyOf(proposed);
    proposed.clear();
    List<AppliedResult> results = new ArrayList<>();
    for (Proposed one : batch) {
      results.add(apply(EntryKind.COMMAND, one.payload()));
    }
    publish.run();
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).completion().applied(results.get(i).index(), results.get(i), timing);
    }
    time.advance(0);
  }

  /** Applies a command that this coordinator has not proposed. */
  AppliedResult applyElsewhere(Command command) {
    AppliedResult applied =
        apply(EntryKind.COMMAND, RequestCodec.encode(new Request("t", null, command)));
    states.publish();
    time.advance(0);
    return applied;
  }

  /** Applies a request that this coordinator has not proposed. */
  AppliedResult applyElsewhere(Request request) {
    AppliedResult applied = apply(EntryKind.COMMAND, RequestCodec.encode(request));
    states.publish();
    time.advance(0);
    return applied;
  }

  /** Advances cluster time, so that the state machine expires what is due. */
  void advanceClusterTime(long millis) {
    clusterTimeMillis += millis;
    apply(EntryKind.EMPTY, Bytes.EMPTY);
    states.publish();
    time.advance(0);
  }

  private AppliedResult apply(EntryKind kind, Bytes payload) {
    index++;
    return states.apply(new Entry(index, 1, clusterTimeMillis, kind, payload));
  }

  /** Fails all pending proposals. */
  void fail(Outcome outcome) {
    List<Proposed> batch = List.copyOf(proposed);
    proposed.clear();
    batch.forEach(one -> one.completion().failed(outcome));
    time.advance(0);
  }

  /** The only request that was forwarded. */
  ServiceMessage.Forward onlyForward() {
    List<ServiceMessage.Forward> forwards = forwards();
    if (forwards.size() != 1) {
      throw new AssertionError("expected one forwarded request, not " + forwards);
    }
    return forwards.get(0);
  }

  List<ServiceMessage.Forward> forwards() {
    List<ServiceMessage.Forward> forwards = new ArrayList<>();
    for (Sent one : sent) {
      if (one.message() instanceof ServiceMessage.Forward forward) {
        forwards.add(forward);
      }
    }
    return forwards;
  }

  void arrive(NodeId from, ServiceMessage message) {
    coordinator.onService(from, ServiceCodec.encode(message));
    time.advance(0);
  }

  void disconnect(NodeId member) {
    absent = member;
    coordinator.onDisconnected(member);
  }

  /** Delivers the report of a healthy member that supports {@code levelMax}. */
  void reportLevel(NodeId from, int levelMax, LevelSupport support) {
    MemberReport report =
        new MemberReport(
            levelMax,
            /* firstIndex= */ 1,
            /* lastIndex= */ 1,
            /* appliedIndex= */ 1,
            "1.0",
            /* diskFreeBytes= */ 1 << 30,
            /* diskShort= */ false,
            /* stalenessMillis= */ 5,
            /* certificateExpiresSeconds= */ -1,
            List.of(),
            /* certificate= */ null,
            /* zone= */ "",
            /* commit= */ "",
            List.of(),
            Bottlenecks.NONE,
            ClientPorts.NONE,
            /* clients= */ null,
            SnapshotStrain.NONE,
            /* files= */ null,
            support,
            /* facesNetwork= */ false,
            AuditHealth.WRITING);
    arrive(from, new ServiceMessage.Report(1, 0, report));
  }

  static Command put(String key) {
    return new Command.Put(
        Bytes.utf8(key),
        Bytes.utf8("v"),
        "",
        new LeaseBinding.Detach(),
        new KeyCondition.Always(),
        List.of(),
        false);
  }

  static Command renew(LeaseId... leases) {
    List<Renewal> renewals = new ArrayList<>();
    for (LeaseId lease : leases) {
      renewals.add(new Renewal.OfLease(lease));
    }
    return new Command.Renew(renewals);
  }

  Command.LockAcquire acquire(String name, long waitMillis, boolean keyed) {
    return AcquireRequests.exclusive(
        Bytes.utf8(name),
        new LeaseSource.OwnLease(15_000),
        "o",
        waitMillis,
        new Server(SELF, START),
        keyed,
        coordinator.nonce());
  }

  private final class TestLog implements RaftHandle<AppliedResult> {
    @Override
    public void propose(Bytes command, ProposalCompletion<AppliedResult> completion) {
      proposed.add(new Proposed(command, completion));
    }

    @Override
    public void read(ReadCompletion completion) {
      reads.add(completion);
    }

    @Override
    public RaftStatus status() {
      boolean leads = SELF.equals(leader);
      return new RaftStatus(
          SELF,
          leads ? RoleName.LEADER : RoleName.FOLLOWER,
          term,
          leader,
          1,
          new EntryId(1, index + proposed.size()),
          index,
          index,
          index,
          clusterTimeMillis,
          1,
          leads ? 1 : 0,
          0,
          0,
          proposed.size(),
          confirmedAtNanos,
          confirmedClusterTimeMillis,
          membership,
          false,
          StateAgreement.UNCOMPARED);
    }

    @Override
    public void setQuiet(boolean isQuiet) {
      quiet = isQuiet;
    }

    @Override
    public void setFollowerQuiet(NodeId follower, boolean isQuiet) {
      quietFollowers.remove(follower);
      if (isQuiet) {
        quietFollowers.add(follower);
      }
    }

    @Override
    public Room room() {
      return room;
    }

    @Override
    public boolean isBehind() {
      return behind;
    }

    @Override
    public boolean isShortOfMemory() {
      return shortOfMemory;
    }

    @Override
    public long forceNanos() {
      return forceNanos;
    }

    @Override
    public void capture(Consumer<@Nullable AppliedSnapshot> taken) {
      throw new AssertionError("no test uses this method");
    }

    @Override
    public void changeMembership(
        MembershipChange change, List<MemberInfo> known, ChangeCompletion completion) {
      throw new AssertionError("no test uses this method");
    }

    @Override
    public RecoveryStatus recovery() {
      return RecoveryStatus.DONE;
    }

    @Override
    public void transferLeadership(@Nullable NodeId to, TransferCause cause) {
      transfers.add(to + " " + cause);
    }
  }

  private final class TestTransport implements Transport {
    @Override
    public void start(Receiver receiver) {
      throw new AssertionError("the coordinator must not start the transport");
    }

    @Override
    public void send(NodeId to, Message message) {
      throw new AssertionError("the coordinator must not send Raft messages");
    }

    @Override
    public boolean sendService(NodeId to, Bytes payload) {
      if (connected) {
        sent.add(new Sent(to, ServiceCodec.decode(payload)));
      }
      return connected;
    }

    @Override
    public void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done) {
      throw new AssertionError("the coordinator must not send snapshots");
    }

    @Override
    public boolean isStarting(NodeId peer) {
      return peer.equals(starting);
    }

    @Override
    public boolean connected(NodeId peer) {
      return connected && !peer.equals(absent);
    }
  }
}
