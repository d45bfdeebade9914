package io.lockstep.raft.sim;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.core.RecoveredLog;
import io.lockstep.raft.sim.RecordedStep.ModelRole;
import io.lockstep.raft.sim.RecordedStep.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Translates the events of one process into steps of the TLA+ model. In the model, a term, a vote
 * and received entries are durable as soon as the node accepts them. A real node has them in memory
 * first, but sends no reply before they are on the disk, so they count from then on. Only the log
 * of a leader counts as it is in memory, because a leader sends entries before it has written them.
 */
final class RecordedLife {
  private final Consumer<RecordedStep> steps;
  private @Nullable NodeId self;
  private HardState durable = HardState.INITIAL;
  private @Nullable RaftStatus status;

  /** The terms of the entries in the core's log, and of the written entries. */
  private final List<Long> core = new ArrayList<>();

  private final List<Long> written = new ArrayList<>();
  private int forced;

  /** The core's log at the moment at which it entered each term that is not durable yet. */
  private final Map<Long, List<Long>> logsBeforeTerm = new TreeMap<>();

  /** Whether entries were truncated and their replacements are not written yet. */
  private boolean replacing;

  private List<Long> log = List.of();
  private int flushed;

  RecordedLife(Consumer<RecordedStep> steps) {
    this.steps = steps;
  }

  /** Sets the term and the vote that a start found on the disk. */
  void found(HardState hardState) {
    durable = hardState;
  }

  void started(NodeId node, RecoveredLog recovered) {
    self = node;
    recovered.tail().forEach(this::append);
    Invariant.check(core.size() == recovered.last().index(), "a short log is all in memory");
    written.addAll(core);
    forced = written.size();
    note(true, Promise.NONE);
  }

  /**
   * A term can reach the disk before entries that the node accepted earlier. The model must receive
   * these in the earlier term, as entries that are not flushed.
   */
  void saved(HardState hardState) {
    List<Long> accepted = logsBeforeTerm.remove(hardState.term());
    if (accepted != null
        && hardState.term() > durable.term()
        && accepted.size() > log.size()
        && accepted.subList(0, log.size()).equals(log)) {
      log = accepted;
      note(false, Promise.NONE);
    }
    durable = hardState;
    note(false, Promise.NONE);
  }

  void wrote(List<Entry> entries) {
    entries.forEach(entry -> written.add(entry.term()));
    replacing = false;
    note(false, Promise.NONE);
  }

  void cut(long fromIndex) {
    truncate(written, fromIndex);
    forced = Math.min(forced, written.size());
    replacing = true;
  }

  void forced() {
    forced = written.size();
    note(false, Promise.NONE);
  }

  private static void truncate(List<Long> terms, long fromIndex) {
    terms.subList((int) fromIndex - 1, terms.size()).clear();
  }

  /** Records the status and the effects of the core after an input. */
  void stepped(RaftStatus now, List<Effect> effects) {
    status = now;
    long match = 0;
    NodeId votedFor = null;
    long term = 0;
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.SaveHardState save ->
            logsBeforeTerm.putIfAbsent(save.hardState().term(), List.copyOf(core));
        case Effect.TruncateLog truncate -> truncate(core, truncate.fromIndex());
        case Effect.AppendLog append -> append.entries().forEach(this::append);
        case Effect.CompactLog _, Effect.RestoreSnapshot _ ->
            throw new IllegalStateException("the model has no snapshots");
        case Effect.Send(NodeId _, Message.Appended reply) -> {
          match = Math.max(match, reply.match());
          term = reply.term();
        }
        case Effect.Send(NodeId to, Message.VoteReply reply) when reply.granted() -> {
          votedFor = to;
          term = reply.term();
        }
        default -> {}
      }
    }
    note(false, new Promise(term, match, votedFor));
  }

  private void append(Entry entry) {
    Invariant.check(entry.kind() != EntryKind.MEMBERSHIP, "the recorded members stay the same");
    core.add(entry.term());
  }

  /**
   * Adds a step. Does nothing before the core is created: until then a node only reads its disk and
   * forces what it has read.
   */
  private void note(boolean returns, Promise promise) {
    NodeId node = self;
    if (node == null) {
      return;
    }
    ModelRole role = role();
    updateLog(role);
    int committed = status == null ? 0 : (int) status.commitIndex();
    steps.accept(
        new RecordedStep(
            node,
            returns,
            durable.term(),
            durable.votedFor(),
            role,
            log,
            flushed,
            core.subList(0, committed),
            promise));
  }

  private ModelRole role() {
    if (status == null || status.term() != durable.term()) {
      return ModelRole.FOLLOWER;
    }
    return switch (status.role()) {
      case FOLLOWER, PRE_CANDIDATE -> ModelRole.FOLLOWER;
      case CANDIDATE -> ModelRole.CANDIDATE;
      case LEADER -> ModelRole.LEADER;
    };
  }

  /**
   * Updates the log as the model sees it. A former leader may have sent entries that it has not
   * written yet: they stay in its log.
   */
  private void updateLog(ModelRole role) {
    if (role == ModelRole.LEADER) {
      log = List.copyOf(core);
      flushed = forced;
    } else if (!replacing) {
      boolean behind =
          written.size() < log.size() && log.subList(0, written.size()).equals(written);
      log = behind ? log : List.copyOf(written);
      flushed = forced;
    }
  }
}
