package io.lockstep.sim;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Planted bugs by which a node changes a command before it proposes it. */
final class CommandRewriteBugs {
  private static final int TTL_FACTOR = 8;

  private CommandRewriteBugs() {}

  /** Returns how a node changes a command; null for a bug of another kind. */
  static @Nullable BiFunction<NodeId, Command, Command> rule(SystemBug bug) {
    return switch (bug) {
      case EXCLUSIVE_TAKEN_AS_SHARED ->
          (node, command) ->
              command instanceof LockAcquire acquire ? inSharedMode(acquire) : command;
      case PERMITS_COUNTED_AS_ONE ->
          (node, command) ->
              command instanceof LockAcquire acquire ? withOnePermit(acquire) : command;
      case ONLY_FIRST_LOCK_ACQUIRED ->
          (node, command) ->
              command instanceof LockAcquire acquire ? onlyFirstLock(acquire) : command;
      case TICKET_OUTLIVES_ITS_POLLS ->
          (node, command) ->
              command instanceof LockAcquire acquire ? withLongerTicket(acquire) : command;
      case ELECTED_WITH_ANOTHERS_VALUE -> new ReusesPreviousValue();
      case LATCH_OPENS_EARLY ->
          (node, command) ->
              command instanceof Command.ArriveLatch arrive
                  ? new Command.ArriveLatch(arrive.name(), arrive.parties() - 1, arrive.id())
                  : command;
      case PERIOD_OF_EACH_LEADER ->
          (node, command) ->
              switch (command) {
                case Command.ClaimOnce claim ->
                    new Command.ClaimOnce(
                        nameOfNode(claim.name(), node),
                        claim.period(),
                        claim.ttlMillis(),
                        claim.nonce());
                case Command.FinishOnce finish ->
                    new Command.FinishOnce(nameOfNode(finish.name(), node), finish.token());
                default -> command;
              };
      case WORKER_POOL_OF_EACH_LEADER ->
          (node, command) ->
              command instanceof Command.LeaseWorkerId lease
                  ? new Command.LeaseWorkerId(
                      nameOfNode(lease.name(), node),
                      lease.bits(),
                      lease.ttlMillis(),
                      lease.nonce(),
                      lease.wallMillis())
                  : command;
      case FENCE_OF_EACH_LEADER ->
          (node, command) ->
              command instanceof Command.AdvanceFence advance
                  ? new Command.AdvanceFence(nameOfNode(advance.name(), node), advance.token())
                  : command;
      default -> null;
    };
  }

  private static Bytes nameOfNode(Bytes name, NodeId node) {
    return Bytes.utf8(name.utf8() + "@" + node);
  }

  private static LockAcquire onlyFirstLock(LockAcquire command) {
    return with(command, List.of(command.name()), command.queueTtlMillis());
  }

  private static LockAcquire inSharedMode(LockAcquire command) {
    LockRequest request = command.request();
    return command.name().kind() == LockKind.LOCK && command.names().size() == 1
        ? AcquireRequests.with(
            command,
            LockRequest.of(LockMode.SHARED, request.owner())
                .withWait(request.waitMillis())
                .withDelay(request.delayMillis()))
        : command;
  }

  private static LockAcquire withOnePermit(LockAcquire command) {
    LockRequest request = command.request();
    Permits one = new Permits(1, request.permits().limit());
    return command.name().kind() == LockKind.SEMAPHORE
        ? AcquireRequests.with(
            with(command, command.names(), 0),
            LockRequest.of(one, request.owner()).withWait(request.waitMillis()))
        : command;
  }

  private static LockAcquire withLongerTicket(LockAcquire command) {
    return with(command, command.names(), TTL_FACTOR * command.queueTtlMillis());
  }

  private static LockAcquire with(LockAcquire command, List<LockName> names, long queueTtlMillis) {
    return new LockAcquire(
        names,
        command.leaseSource(),
        command.request(),
        queueTtlMillis,
        command.server(),
        command.keepWaiting(),
        command.nonce(),
        command.confirmable());
  }

  /** Gives a candidate the value of the previous candidate at the same node. */
  private static final class ReusesPreviousValue implements BiFunction<NodeId, Command, Command> {
    private Bytes last = Bytes.EMPTY;

    @Override
    public Command apply(NodeId node, Command command) {
      if (!(command instanceof LockAcquire acquire) || acquire.name().kind() != LockKind.ELECTION) {
        return command;
      }
      LockRequest mixed = acquire.request().withValue(last);
      last = acquire.request().value();
      return AcquireRequests.with(acquire, mixed);
    }
  }
}
