package io.lockstep.sim;

import io.lockstep.frontend.fixture.ForwardingHandle;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.ProposalCompletion;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.node.Timing;
import java.util.function.BiFunction;

/** Handles with planted bugs in the treatment of proposals. */
final class PlantedHandle {
  private PlantedHandle() {}

  /** Proposes a different command from the one that the client sent. */
  static final class RewritesCommands extends ForwardingHandle {
    private final BiFunction<NodeId, Command, Command> rule;

    /**
     * Creates a handle; {@code rule} receives the node and the client's command, and returns the
     * command to propose.
     */
    RewritesCommands(RaftHandle<AppliedResult> real, BiFunction<NodeId, Command, Command> rule) {
      super(real);
      this.rule = rule;
    }

    @Override
    public void propose(Bytes command, ProposalCompletion<AppliedResult> completion) {
      Request request = RequestCodec.decode(command);
      Command changed = rule.apply(status().self(), request.command());
      super.propose(
          RequestCodec.encode(
              new Request(request.principal(), request.key(), changed, request.wallMillis())),
          completion);
    }
  }

  /** Refuses a command when its queue is full, but proposes it nevertheless. */
  static final class RefusesAfterProposing extends ForwardingHandle {
    private static final int OPEN_MAX = 100;

    private int open;

    RefusesAfterProposing(RaftHandle<AppliedResult> real) {
      super(real);
    }

    @Override
    public void propose(Bytes command, ProposalCompletion<AppliedResult> completion) {
      if (open < OPEN_MAX) {
        open++;
        super.propose(command, new Counted(completion));
      } else {
        super.propose(command, new IgnoredCompletion());
        completion.failed(new Outcome.Overloaded());
      }
    }

    private final class Counted implements ProposalCompletion<AppliedResult> {
      private final ProposalCompletion<AppliedResult> completion;

      Counted(ProposalCompletion<AppliedResult> completion) {
        this.completion = completion;
      }

      @Override
      public void applied(long index, AppliedResult result, Timing timing) {
        open--;
        completion.applied(index, result, timing);
      }

      @Override
      public void failed(Outcome outcome) {
        open--;
        completion.failed(outcome);
      }
    }

    private static final class IgnoredCompletion implements ProposalCompletion<AppliedResult> {
      @Override
      public void applied(long index, AppliedResult result, Timing timing) {}

      @Override
      public void failed(Outcome outcome) {}
    }
  }

  /** Refuses renewals when its queue is full, like all other commands. */
  static final class RefusesRenewals extends ForwardingHandle {
    private static final int OPEN_MAX = 100;

    private int open;

    RefusesRenewals(RaftHandle<AppliedResult> real) {
      super(real);
    }

    @Override
    public void propose(Bytes command, ProposalCompletion<AppliedResult> completion) {
      if (open >= OPEN_MAX) {
        completion.failed(new Outcome.Overloaded());
        return;
      }
      open++;
      super.propose(
          command,
          new ProposalCompletion<>() {
            @Override
            public void applied(long index, AppliedResult result, Timing timing) {
              open--;
              completion.applied(index, result, timing);
            }

            @Override
            public void failed(Outcome outcome) {
              open--;
              completion.failed(outcome);
            }
          });
    }
  }
}
