package io.lockstep.raft.node;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateAgreement;
import io.lockstep.raft.core.CoreStart;
import io.lockstep.raft.core.RaftCore;
import io.lockstep.raft.core.RecoveredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A core that records its inputs, except ticks, and returns the effects that a test has set. */
final class ScriptedCore extends RaftCore {
  final List<Input> inputs = new ArrayList<>();
  final HardState recoveredState;
  final RecoveredLog recoveredLog;
  RoleName role = RoleName.FOLLOWER;
  long term = 1;
  long commitIndex;

  /** The time of the current step. */
  long nowNanos;

  List<String> ticks = new ArrayList<>();

  /** The first tick returns the first effects; other ticks return none. */
  Function<Input, List<Effect>> script = input -> List.of();

  private final NodeId self;
  private final List<String> trace;
  private List<Effect> atStart;

  ScriptedCore(CoreStart start, List<String> trace, List<Effect> atStart) {
    super(start);
    this.self = start.self();
    this.recoveredState = start.hardState();
    this.recoveredLog = start.log();
    this.trace = trace;
    this.atStart = atStart;
  }

  @Override
  public List<Effect> step(long nowNanos, Input input) {
    if (input instanceof Input.Tick) {
      ticks.add("Tick");
      List<Effect> effects = atStart;
      atStart = List.of();
      return effects;
    }
    this.nowNanos = nowNanos;
    inputs.add(input);
    trace.add(input.getClass().getSimpleName());
    return script.apply(input);
  }

  @Override
  public RaftStatus status() {
    return new RaftStatus(
        self,
        role,
        term,
        role == RoleName.LEADER ? self : null,
        /* firstIndex= */ 1,
        EntryId.NONE,
        /* flushedIndex= */ 0,
        commitIndex,
        /* appliedIndex= */ 0,
        /* clusterTimeMillis= */ 0,
        /* leaderChanges= */ 0,
        /* firstIndexOfTerm= */ 0,
        /* readRounds= */ 0,
        /* leaseReads= */ 0,
        /* proposalsInflight= */ 0,
        RaftStatus.NEVER,
        /* confirmedClusterTimeMillis= */ 0,
        new Membership(List.of(self)),
        /* repairing= */ false,
        StateAgreement.UNCOMPARED);
  }

  /** The inputs of one kind, in order. */
  <I extends Input> List<I> inputs(Class<I> kind) {
    return inputs.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
