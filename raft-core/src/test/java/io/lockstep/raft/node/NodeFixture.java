package io.lockstep.raft.node;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.journal.MemoryRepairs;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.FixedHash;
import io.lockstep.raft.spi.Heap;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.raft.spi.Transport;
import io.lockstep.testing.RecordCopy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node with a scripted core on virtual time, and a trace of its operations. */
final class NodeFixture {
  static final SnapshotOptions SMALL_LOG =
      new SnapshotOptions(
          /* entriesMax= */ 3,
          /* entryBytesMax= */ 10_000,
          /* segmentsMax= */ 4,
          /* tailEntries= */ 0,
          /* catchUpBytesMax= */ 0,
          /* retryMillis= */ 200);
  static final SnapshotOptions LONG_LOG =
      RecordCopy.of(SMALL_LOG)
          .with(SnapshotOptions::entryBytesMax, 1 << 20)
          .with(SnapshotOptions::segmentsMax, 400)
          .build();

  static final int HEAP_BYTES = 1 << 20;
  static final NodeId SELF = new NodeId("n1");
  static final NodeId PEER = new NodeId("n2");

  final List<String> trace = new ArrayList<>();
  final List<String> fatal = new ArrayList<>();
  final List<String> answers = new ArrayList<>();
  final List<Timing> timings = new ArrayList<>();
  final List<Room> rooms = new ArrayList<>();

  /** Records the calls of the transport's {@code members} method and the start of the node. */
  final List<String> startCalls = new ArrayList<>();

  /** The effects of the core's first tick. */
  List<Effect> firstEffects = List.of();

  final VirtualTime time = new VirtualTime();
  MemoryLog log = new MemoryLog(trace);
  MemoryHardState hardState = new MemoryHardState(trace);
  MemorySnapshots snapshots = new MemorySnapshots(trace::add);
  Membership membership = new Membership(List.of(SELF));
  @Nullable String joinedAs;
  MemoryRepairs repairs = new MemoryRepairs();
  MemoryCommits commits = new MemoryCommits();
  NodeOptions options = NodeOptions.DEFAULT;
  RaftOptions raftOptions = RaftOptions.LAN;

  /** The contents of each snapshot. */
  Bytes state = Bytes.utf8("no state");

  long accessIndex;
  boolean shortOfMemory;
  int operationsPerEntry = 1;
  StateMachine<String> stateMachine =
      new TracedStates(
          trace, () -> state, () -> accessIndex, () -> shortOfMemory, () -> operationsPerEntry);
  ScriptedCore core;
  RaftNode<String> node;

  /** Traces each operation. The result of a command is its text. */
  private record TracedStates(
      List<String> trace,
      Supplier<Bytes> state,
      LongSupplier access,
      BooleanSupplier isShort,
      IntSupplier operations)
      implements StateMachine<String> {
    @Override
    public int operationsOf(String result) {
      return operations.getAsInt();
    }

    @Override
    public Heap heap() {
      return new Heap(HEAP_BYTES, isShort);
    }

    @Override
    public String apply(Entry entry) {
      trace.add("apply " + entry.index());
      return entry.payload().utf8();
    }

    @Override
    public long nextDueMillis() {
      return 77;
    }

    @Override
    public long accessIndex() {
      return access.getAsLong();
    }

    @Override
    public void publish() {
      trace.add("publish");
    }

    @Override
    public StateHash hash() {
      return new FixedHash(1, 0);
    }

    @Override
    public StateSnapshot snapshot() {
      trace.add("snapshot");
      Bytes content = state.get();
      return sink -> sink.put(content);
    }

    @Override
    public void restore(ChunkSource chunks) throws IOException {
      int count = 0;
      while (chunks.next() != null) {
        count++;
      }
      trace.add("restore " + count + " chunks");
    }
  }

  private final class TracedTransport implements Transport {
    @Override
    public void start(Receiver receiver) {}

    @Override
    public void members(EntryId since, Membership membership, List<NodeId> others) {
      startCalls.add("members since " + since.index());
    }

    @Override
    public void send(NodeId to, Message message) {
      trace.add("send " + message.getClass().getSimpleName());
    }

    @Override
    public boolean sendService(NodeId to, Bytes payload) {
      return false;
    }

    @Override
    public void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done) {
      trace.add("send snapshot " + snapshot.meta().last().index());
      try {
        while (snapshot.next() != null) {}
        done.sent(true);
      } catch (IOException damaged) {
        done.sent(false);
      }
    }

    @Override
    public boolean connected(NodeId peer) {
      return true;
    }
  }

  private final class RoomListener implements NodeListener {
    @Override
    public void roomChanged(Room room) {
      rooms.add(room);
    }
  }

  /** Starts the node and lets it recover; the trace is then empty. */
  NodeFixture start() {
    startOnly();
    time.passMillis(5);
    trace.clear();
    return this;
  }

  boolean started() {
    return core != null;
  }

  /** Starts the node; it recovers when time passes. */
  void startOnly() {
    node =
        new RaftNode<>(
            parts(
                new NodeParts.Loops(
                    time.loop(Duration.ZERO),
                    time.loop(Duration.ofMillis(1)),
                    time.loop(Duration.ZERO),
                    time.loop(Duration.ofMillis(2)))));
    node.start(() -> startCalls.add("begun"));
  }

  NodeParts<String> parts(NodeParts.Loops loops) {
    return new NodeParts<>(
        SELF,
        membership,
        joinedAs,
        raftOptions,
        options,
        start -> core = new ScriptedCore(start, trace, firstEffects),
        log,
        hardState,
        snapshots,
        repairs,
        commits,
        new TracedTransport(),
        stateMachine,
        loops,
        time,
        1,
        1,
        (where, cause) -> fatal.add(where + ": " + cause.getMessage()),
        new RoomListener());
  }

  /** Lets the core return these effects in one turn, and runs all loops for 50 ms. */
  void effects(Effect... effects) {
    effectsNow(effects);
    time.passMillis(50);
  }

  /** As {@link #effects}, but runs only the turn of the raft loop. */
  void effectsNow(Effect... effects) {
    core.script = input -> input instanceof Input.Received ? List.of(effects) : List.of();
    turn();
    time.passMillis(0);
    core.script = input -> List.of();
  }

  /** Sends the node a message, so that the raft loop runs a turn. */
  void turn() {
    node.receive(PEER, new Message.HeartbeatReply(1, 0));
  }

  /** Proposes a command. Its outcome is added to {@link #answers} and to the trace. */
  void propose(String command) {
    node.propose(Bytes.utf8(command), caller(command));
  }

  ProposalCompletion<String> caller(String name) {
    return caller(name, false);
  }

  ProposalCompletion<String> caller(String name, boolean deferrable) {
    return new ProposalCompletion<>() {
      @Override
      public boolean isDeferrable() {
        return deferrable;
      }

      @Override
      public void applied(long index, String result, Timing timing) {
        timings.add(timing);
        answer(name + " applied " + index + " " + result);
      }

      @Override
      public void failed(Outcome outcome) {
        answer(name + " " + outcome);
      }
    };
  }

  void read(String name) {
    node.read(
        new ReadCompletion() {
          @Override
          public void current(long index) {
            answer(name + " current " + index);
          }

          @Override
          public void failed(Outcome outcome) {
            answer(name + " " + outcome);
          }
        });
  }

  private void answer(String text) {
    answers.add(text);
    trace.add("answer " + text);
  }

  static Entry entry(long index, long term) {
    return new Entry(index, term, 0, EntryKind.COMMAND, Bytes.utf8("c" + index));
  }

  /** Entries from {@code first} to {@code last}, both included. */
  static List<Entry> entries(long first, long last, long term) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      entries.add(entry(index, term));
    }
    return entries;
  }

  static Effect append(long first, long last, long term) {
    return new Effect.AppendLog(term, entries(first, last, term));
  }

  static NodeOptions withForceBytes(long bytes) {
    return RecordCopy.of(NodeOptions.DEFAULT)
        .with(NodeOptions::forceBytesMax, bytes)
        .with(NodeOptions::tickMillis, 10)
        .build();
  }

  /** Small queues, so that a test can fill them. */
  static NodeOptions smallQueues() {
    return new NodeOptions(
        /* proposalsMax= */ 8,
        /* proposalBytesMax= */ 1_000,
        /* proposalAgeMillisMax= */ 500,
        /* readsMax= */ 5,
        /* messagesMax= */ 6,
        /* messageBytesMax= */ 1_000,
        /* logBacklogBytesMax= */ 300,
        /* forceBytesMax= */ 8 << 20,
        /* applyEntriesMax= */ 4,
        /* tickMillis= */ 10,
        /* roomRetryMillis= */ 1_000);
  }

  static Effect committed(Input.Proposal proposal, long index) {
    return new Effect.Complete(proposal.ticket(), new Outcome.Committed(index));
  }
}
