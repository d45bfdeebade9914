package io.lockstep.ops.testkit;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.SubmissionResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Changes the state for a test, with ordinary commands. So the clients and their watches go on. */
final class TestState {
  private static final int BATCH = 256;
  private static final int RIVAL_ATTEMPTS_MAX = 20;

  private static final long DAY_MILLIS = 86_400_000;

  private final Coordinator coordinator;

  TestState(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /**
   * Leaves the users, roles, quotas, sequences and fences, and ZooKeeper's sessions with their
   * nodes.
   */
  void clear() {
    // The waiters go first, so that none of them gets a lock.
    List<Command> commands = new ArrayList<>();
    List<Lock> locks = values(view().listings().locks(LockName.lock(Bytes.EMPTY)));
    locks.forEach(lock -> commands.addAll(cancellations(lock)));
    view()
        .leases(null, _ -> true, Integer.MAX_VALUE, Integer.MAX_VALUE, null)
        .items()
        .forEach(lease -> commands.add(new Command.LeaseRevoke(lease.id())));
    locks.stream().filter(Lock::closed).forEach(lock -> commands.add(force(lock.name())));
    addForEachKey(commands, view().listings().onces(Bytes.EMPTY), Command.RemoveOnce::new);
    addForEachKey(commands, view().listings().latches(Bytes.EMPTY), Command.RemoveLatch::new);
    addForEachKey(commands, view().listings().pools(Bytes.EMPTY), Command.RemovePool::new);
    addForEachKey(commands, view().shards().groups(), Command.DeleteGroup::new);
    addForEachKey(commands, view().jobs().jobs(), Command.ForgetJob::new);
    long step = view().limits().keysOfRangeDeleteMax();
    for (long left = view().metrics().keys(); left > 0; left -= step) {
      commands.add(new Command.DeletePrefix(Bytes.EMPTY, step, List.of()));
    }
    values(view().tree().nodes()).stream()
        .map(Znode::path)
        .filter(path -> !ZnodePaths.isBuiltIn(path))
        .sorted(Comparator.reverseOrder())
        .forEach(path ->
            commands.add(
                new Command.EditNodes(
                    path,
                    "",
                    List.of(),
                    view().revision(),
                    new TreeWrite(List.of(new TreeStep.Delete(path, -1))))));
    for (int i = 0; i < commands.size(); i += BATCH) {
      commands.subList(i, Math.min(i + BATCH, commands.size())).stream()
          .map(this::submit)
          .toList()
          .forEach(TestState::await);
    }
  }

  void revoke(LockName name) {
    requireHolder(
        await(submit(force(name))) instanceof Result.Success,
        ObjectKind.of(name.kind()).text(),
        name.text());
  }

  void revokeClaims(Bytes name) {
    List<OncePeriods.Claimed> claims = values(view().once(name).running());
    requireHolder(!claims.isEmpty(), "claim of", name);
    claims.forEach(claim -> await(submit(new Command.LeaseRevoke(claim.lease()))));
  }

  /**
   * Ends the lease of the shard's worker, because nothing else takes a shard from a running task.
   */
  void revokeShard(Bytes name, int number) {
    ShardGroup group = view().shards().groups().get(name);
    ShardGrant grant = group == null ? null : group.grants().get(number);
    requireHolder(grant != null, "shard " + number + " of", name);
    await(submit(new Command.LeaseRevoke(Objects.requireNonNull(grant).lease())));
  }

  /** The holders lose the lock, and the waiters their positions. */
  void giveToRival(Bytes text) {
    LockName name = LockName.lock(text);
    for (int i = 0; i < RIVAL_ATTEMPTS_MAX; i++) {
      Lock lock = view().listings().locks(name).firstValue();
      if (lock != null && lock.name().equals(name)) {
        cancellations(lock).forEach(cancel -> await(submit(cancel)));
      }
      await(submit(force(name)));
      Command acquire =
          new Command.LockAcquire(
              List.of(name),
              new LeaseSource.OwnLease(DAY_MILLIS),
              LockRequest.of(LockMode.EXCLUSIVE, "rival"),
              /* queueTtlMillis= */ 0,
              coordinator.server(),
              /* keepWaiting= */ false,
              coordinator.nonce(),
              /* confirmable= */ false);
      if (await(submit(acquire)) instanceof Result.LockGranted) {
        return;
      }
    }
    throw new IllegalStateException(
        "the rival cannot get the lock '"
            + text.utf8()
            + "': check the name, and stop the clients that keep taking it");
  }

  private static List<Command> cancellations(Lock lock) {
    return lock.queue().first(lock.queue().size()).stream()
        .<Command>map(waiter -> new Command.CancelWait(lock.name(), waiter.ticket()))
        .toList();
  }

  private static void requireHolder(boolean isHeld, String noun, Bytes name) {
    if (!isHeld) {
      throw new IllegalStateException(
          "nobody holds the "
              + noun
              + " '"
              + name.utf8()
              + "': check the name, and wait for the grant first");
    }
  }

  private static Command force(LockName name) {
    return new Command.LockForce(name, 0, "a test");
  }

  private KvView view() {
    return coordinator.view();
  }

  private CompletableFuture<SubmissionResult> submit(Command command) {
    CompletableFuture<SubmissionResult> result = new CompletableFuture<>();
    coordinator.submit(
        new Request(Principal.ADMINISTRATOR.text(), null, command),
        coordinator.clock().nanoTime() + TimeUnit.MINUTES.toNanos(1),
        result::complete);
    return result;
  }

  private static Result await(CompletableFuture<SubmissionResult> result) {
    if (result.join() instanceof SubmissionResult.Done done) {
      return done.applied().result();
    }
    throw new IllegalStateException(
        "the node has not applied a command (" + result.join() + "): see its log");
  }

  private static <K> void addForEachKey(
      List<Command> commands, MapEntries<K, ?> map, Function<K, Command> command) {
    for (K key : map.keys()) {
      commands.add(command.apply(key));
    }
  }

  private static <V> List<V> values(MapEntries<?, V> map) {
    List<V> values = new ArrayList<>();
    map.values().forEach(values::add);
    return values;
  }
}
