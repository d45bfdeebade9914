package io.lockstep.raft.paper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.node.CoreFactory;
import io.lockstep.raft.script.Disk;
import io.lockstep.raft.script.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node {@code a} of a cluster, tested in isolation: the test plays its peers. Its disk flushes
 * immediately unless {@link #slowDisk} was called.
 */
public final class Subject {
  public static final NodeId A = new NodeId("a");
  public static final NodeId B = new NodeId("b");
  public static final NodeId C = new NodeId("c");
  public static final NodeId D = new NodeId("d");
  static final NodeId E = new NodeId("e");
  static final NodeId F = new NodeId("f");
  static final RaftOptions OPTIONS =
      new RaftOptions(
          /* heartbeatMillis= */ 100,
          /* electionTimeoutMillisMin= */ 500,
          /* electionTimeoutMillisMax= */ 1_000,
          /* appendBytesMax= */ 1_000,
          /* inflightMessagesMax= */ 4,
          /* inflightBytesMax= */ 4_000,
          /* tailBytesMax= */ 100_000,
          /* applyBytesMax= */ 100_000,
          /* requestsInflightMax= */ 8,
          /* idleStampMillis= */ 1_000,
          SnapshotOptions.DEFAULT);

  private static final long MILLI = 1_000_000;

  final Host host;
  private final List<Effect.Send> sent = new ArrayList<>();
  private final List<Effect> told = new ArrayList<>();
  private final List<Effect.ChangeAnswered> changed = new ArrayList<>();
  private boolean slowDisk;
  private long nowMillis = 10_000;
  private long tickets;

  Subject(int voters, RaftOptions options, CoreFactory factory) {
    List<NodeId> ids = Stream.of(A, B, C, D, E).limit(voters).toList();
    host = new Host(A, new Membership(ids), options, factory, 1);
  }

  /** Starts one of three voters with an empty disk. */
  static Subject fresh() {
    return of(3, 0);
  }

  /** Starts one of {@code voters} voters in {@code term}, with entries of {@code entryTerms}. */
  static Subject of(int voters, long term, long... entryTerms) {
    return of(voters, term, RaftCore::new, entryTerms);
  }

  /**
   * Starts one of three voters with a snapshot up to {@code last}, followed by entries of {@code
   * entryTerms}.
   */
  static Subject restored(long term, EntryId last, long... entryTerms) {
    return restored(OPTIONS, term, last, entryTerms);
  }

  static Subject restored(RaftOptions options, long term, EntryId last, long... entryTerms) {
    Subject subject = new Subject(3, options, RaftCore::new);
    List<Entry> log = entries(last.index() + 1, entryTerms);
    subject.host.disk().preset(new HardState(term, null), snapshot(last), last, log);
    subject.start();
    return subject;
  }

  /** Returns a snapshot up to {@code last} whose entries all have the term of {@code last}. */
  static Disk.Stored snapshot(EntryId last) {
    return snapshot(last, new Membership(List.of(A, B, C)));
  }

  private static Disk.Stored snapshot(EntryId last, Membership membership) {
    long[] terms = LongStream.generate(last::term).limit(last.index()).toArray();
    SnapshotMeta meta = new SnapshotMeta(last, last.index(), membership);
    return new Disk.Stored(meta, entries(1, terms));
  }

  static Subject of(int voters, long term, CoreFactory factory, long... entryTerms) {
    Subject subject = new Subject(voters, OPTIONS, factory);
    subject.host.disk().preset(new HardState(term, null), entries(1, entryTerms));
    subject.start();
    return subject;
  }

  /**
   * Returns the leader of {@code term}, with entries of {@code entryTerms} before its own entry.
   */
  static Subject leader(int voters, long term, long... entryTerms) {
    return leader(voters, term, RaftCore::new, entryTerms);
  }

  static Subject leader(int voters, long term, CoreFactory factory, long... entryTerms) {
    Subject subject = of(voters, term - 1, factory, entryTerms);
    subject.elect();
    return subject;
  }

  public static Entry entry(long index, long term) {
    return new Entry(index, term, index, EntryKind.COMMAND, Bytes.utf8(term + "/" + index));
  }

  /** Returns consecutive entries starting at index {@code from}, one for each of {@code terms}. */
  static List<Entry> entries(long from, long... terms) {
    return LongStream.range(0, terms.length)
        .mapToObj(i -> entry(from + i, terms[(int) i]))
        .toList();
  }

  static EntryId id(long term, long index) {
    return new EntryId(term, index);
  }

  static Message.Append append(long term, EntryId previous, long commit, Entry... entries) {
    return new Message.Append(term, previous, List.of(entries), commit, 0);
  }

  static Message.Heartbeat heartbeat(long term) {
    return new Message.Heartbeat(term, 0, 0);
  }

  static Message.Vote vote(long term, EntryId last) {
    return new Message.Vote(term, last, false);
  }

  static Message.Appended appended(long term, long match) {
    return new Message.Appended(term, match, 0);
  }

  static Message.AppendRejected rejected(long term, EntryId rejected, EntryId hint) {
    return new Message.AppendRejected(term, rejected, hint, 0);
  }

  static List<Long> indexes(Message.Append append) {
    return append.entries().stream().map(Entry::index).toList();
  }

  static long count(List<Effect> effects, Class<? extends Effect> kind) {
    return effects.stream().filter(kind::isInstance).count();
  }

  void start() {
    host.start(nanos());
  }

  /**
   * Defers all further flushes and applies until the test triggers them, as with {@link #settle}.
   */
  Subject slowDisk() {
    slowDisk = true;
    return this;
  }

  long nanos() {
    return nowMillis * MILLI;
  }

  RaftStatus status() {
    return host.status();
  }

  RoleName role() {
    return status().role();
  }

  /** Runs one step and returns only the effects of that step. */
  List<Effect> step(Input input) {
    List<Effect> effects = host.step(nanos(), input);
    effects.stream().filter(Effect.MembershipChanged.class::isInstance).forEach(told::add);
    sent.addAll(host.takeSent());
    changed.addAll(host.takeChanges());
    if (!slowDisk) {
      settle();
    }
    return effects;
  }

  /** Delivers a snapshot from the leader of {@code term}. */
  List<Effect> receiveSnapshot(NodeId from, long term, EntryId last) {
    return receiveSnapshot(from, term, last, new Membership(List.of(A, B, C)));
  }

  /** Delivers a snapshot with the given membership from the leader of {@code term}. */
  List<Effect> receiveSnapshot(NodeId from, long term, EntryId last, Membership membership) {
    Disk.Stored snapshot = snapshot(last, membership);
    host.disk().receive(snapshot);
    return step(new Input.SnapshotReceived(from, term, snapshot.meta()));
  }

  /** Takes a snapshot of the applied state. */
  List<Effect> takeSnapshot(boolean tight) {
    List<Effect> effects = host.takeSnapshot(nanos(), tight);
    sent.addAll(host.takeSent());
    return effects;
  }

  /** Flushes and applies everything that is pending. */
  void settle() {
    host.settle(nanos());
    sent.addAll(host.takeSent());
    changed.addAll(host.takeChanges());
  }

  List<Effect> receive(NodeId from, Message message) {
    return step(new Input.Received(from, message));
  }

  /** Advances time, with a tick every 10 ms. */
  void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 10) {
      nowMillis += 10;
      step(new Input.Tick());
    }
  }

  /** Advances time without a step, as if the process were paused. */
  void pause(long millis) {
    nowMillis += millis;
  }

  void tick() {
    step(new Input.Tick());
  }

  long propose(String command) {
    long ticket = ++tickets;
    step(new Input.Propose(List.of(new Input.Proposal(ticket, Bytes.utf8(command)))));
    return ticket;
  }

  long read() {
    long ticket = ++tickets;
    step(new Input.Read(ticket));
    return ticket;
  }

  /** Requests a membership change and returns its ticket. */
  long change(MembershipChange change) {
    long ticket = ++tickets;
    step(new Input.ChangeMembership(ticket, change, List.of()));
    return ticket;
  }

  /** Returns the outcome of a membership change; null while it is pending. */
  @Nullable ChangeOutcome changed(long ticket) {
    List<ChangeOutcome> found =
        changed.stream()
            .filter(each -> each.ticket() == ticket)
            .map(each -> each.outcome())
            .toList();
    if (found.size() > 1) {
      throw new AssertionError("answered twice: " + found);
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Why a membership change was refused. */
  ChangeRefusal refusal(long ticket) {
    if (changed(ticket) instanceof ChangeOutcome.Refused(ChangeRefusal reason)) {
      return reason;
    }
    throw new AssertionError("not refused: " + changed(ticket));
  }

  /** Returns the effects that reported on the membership. */
  List<Effect> told() {
    return told;
  }

  Membership membership() {
    return status().membership();
  }

  public static MemberInfo contact(NodeId id) {
    return new MemberInfo(id, "storage-" + id, id + ":1", "");
  }

  /** Returns the joint membership that changes the voters of {@code from} to {@code to}. */
  static Membership joint(Membership from, NodeId... to) {
    return new Membership(List.of(to), from.voters(), from.learners(), from.contacts());
  }

  /** Returns an entry that contains a membership. */
  public static Entry membership(long index, long term, Membership membership) {
    return new Entry(index, term, index, EntryKind.MEMBERSHIP, MembershipCodec.encode(membership));
  }

  Outcome outcome(long ticket) {
    return host.outcome(ticket);
  }

  /** Returns all messages sent since the last call. */
  List<Effect.Send> takeSent() {
    List<Effect.Send> taken = List.copyOf(sent);
    sent.clear();
    return taken;
  }

  /** Returns the messages of {@code kind} sent to {@code to} since the last {@link #takeSent}. */
  <M extends Message> List<M> sent(NodeId to, Class<M> kind) {
    return sent.stream()
        .filter(send -> send.to().equals(to) && kind.isInstance(send.message()))
        .map(send -> kind.cast(send.message()))
        .toList();
  }

  <M extends Message> M lastSent(NodeId to, Class<M> kind) {
    List<M> found = sent(to, kind);
    if (found.isEmpty()) {
      throw new AssertionError("no " + kind.getSimpleName() + " to " + to + " among " + sent);
    }
    return found.getLast();
  }

  /** Whether the last answer to {@code candidate} granted the vote. */
  boolean granted(NodeId candidate) {
    return lastSent(candidate, Message.VoteReply.class).granted();
  }

  boolean nothingSent(Class<? extends Message> kind) {
    return sent.stream().noneMatch(send -> kind.isInstance(send.message()));
  }

  /** Waits until it asks for pre-votes. */
  void timeOut() {
    long term = status().term();
    takeSent();
    for (int i = 0; i <= 101 && nothingSent(Message.PreVote.class); i++) {
      pass(10);
    }
    assertEquals(term, status().term(), "a pre-vote does not raise the term");
  }

  /** Makes the subject a candidate: it times out and receives a pre-vote from each peer. */
  void campaign() {
    timeOut();
    long term = status().term() + 1;
    others().forEach(peer -> receive(peer, new Message.PreVoteReply(term, true)));
    assertEquals(RoleName.CANDIDATE, role());
  }

  /** Wins an election. */
  void elect() {
    campaign();
    long term = status().term();
    others().forEach(peer -> receive(peer, new Message.VoteReply(term, true)));
    assertEquals(RoleName.LEADER, role());
  }

  /** A peer claims that its log matches up to the subject's last entry. */
  void matchAll(NodeId... peers) {
    long last = status().lastLog().index();
    for (NodeId peer : peers) {
      receive(peer, new Message.Appended(status().term(), last, 0));
    }
  }

  /** Peers echo the latest round that was sent to them. */
  void echo(NodeId... peers) {
    for (NodeId peer : peers) {
      long round = lastSent(peer, Message.Heartbeat.class).round();
      receive(peer, new Message.HeartbeatReply(status().term(), round));
    }
  }

  List<NodeId> others() {
    return Stream.of(B, C, D, E).limit(voters() - 1).toList();
  }

  private int voters() {
    return host.membership().voters().size();
  }
}
