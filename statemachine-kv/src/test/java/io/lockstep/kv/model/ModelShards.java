package io.lockstep.kv.model;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.model.ModelGroup.Assignment;
import io.lockstep.kv.model.ModelGroup.Status;
import io.lockstep.kv.model.ModelGroup.Worker;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (Shards): the commands. No random run reaches the limits on groups and workers. */
public final class ModelShards {
  /** The most shards that one step grants or begins to move. */
  public int stepSize = 1_000;

  final TreeMap<Bytes, ModelGroup> groups = new TreeMap<>();
  private final KvModel model;

  ModelShards(KvModel model) {
    this.model = model;
  }

  /** Whether a command needs the level that has shards. */
  private static boolean namesShards(Command command) {
    return command instanceof Command.OfShards
        || ModelGuards.guardsOf(command).stream().anyMatch(guard -> guard.kind() == GuardKind.SHARD)
        || command instanceof Command.ChangeAccess(_, AccessChange.PutRole(Role role))
            && role.permissions().stream().anyMatch(one -> one.on() == ObjectKind.SHARD);
  }

  private static boolean needsFifthLevel(Command.OfShards command) {
    return command instanceof Command.GiveBackShards
        || command instanceof Command.DrainWorkers
        || command instanceof Command.JoinGroup join
            && join.options().initialDelayMillis() + join.options().rebalanceDelayMillis() > 0;
  }

  /** The level that a command lacks for shards, or for a role for the tree; 0 if it lacks none. */
  int missingLevel(Command command) {
    if (command instanceof Command.ChangeAccess(_, AccessChange.PutRole(Role role))
        && role.permissions().stream().anyMatch(one -> one.on() == ObjectKind.TREE)) {
      return model.level < 5 ? 5 : 0;
    }
    if (command instanceof Command.ResizeGroup resize
        && (!resize.keepsTasks() || resize.ifCount() > 0)) {
      return model.level < 10 ? 10 : 0;
    }
    int needed = command instanceof Command.OfShards shards && needsFifthLevel(shards) ? 5 : 4;
    return model.level < needed && namesShards(command) ? needed : 0;
  }

  Result execute(Command.OfShards command) {
    if (command.group().isEmpty() || command.group().length() > 255) {
      return new Failure.KeyLengthInvalid(255);
    }
    int newCount = command instanceof Command.JoinGroup join ? join.count() : 0;
    ModelGroup group =
        groups.getOrDefault(
            command.group(), new ModelGroup(command.group(), newCount, model.history));
    if (group.count == 0) {
      return new Failure.GroupNotFound();
    }
    int countBefore = group.count;
    Result result =
        switch (command) {
          case Command.JoinGroup join -> join(group, join);
          case Command.ReleaseShards release -> release(group, release);
          case Command.ResizeGroup resize
              when resize.ifCount() > 0 && resize.ifCount() != group.count ->
              new Failure.CountDiffers(resize.ifCount(), group.count);
          case Command.ResizeGroup resize -> resize(group, resize.count(), resize.keepsTasks());
          case Command.RemoveWorker remove -> remove(group, group.workers.get(remove.worker()));
          case Command.GiveBackShards give -> giveBack(group, give);
          case Command.DrainWorkers drain -> drain(group, drain);
          case Command.DeleteGroup _ -> delete(group);
        };
    boolean hasChanged =
        model.history.latestRevision() > model.revision() || group.count != countBefore;
    if (hasChanged && groups.containsKey(group.name)) {
      step(group);
    }
    return result instanceof Result.ShardsGivenBack
            && command instanceof Command.GiveBackShards give
        ? new Result.ShardsGivenBack(
            reasons(group, give).keySet().stream()
                .filter(shard -> group.shards.get(shard).status() == Status.MOVING)
                .count())
        : result;
  }

  private Result join(ModelGroup group, Command.JoinGroup join) {
    if (join.count() != 0 && join.count() != group.count) {
      return new Failure.CountDiffers(join.count(), group.count);
    }
    Worker worker = group.workers.getOrDefault(join.worker(), new Worker(join.worker()));
    if (worker.lease != null) {
      return new Failure.WorkerExists(worker.lease, model.leases.expiresIn(worker.lease));
    }
    if (!model.leases.ttlAllowed(join.ttlMillis())) {
      return model.leases.ttlFailure();
    }
    long groupBytes = groups.containsKey(group.name) ? 0 : group.weight(group.count);
    long workerBytes = group.workers.containsKey(worker.name) ? 0 : 4_096;
    Failure refusal = model.quotaRefusal(400 + groupBytes + workerBytes);
    if (refusal != null) {
      return refusal;
    }
    if (groups.put(group.name, group) == null) {
      group.creator = model.level < 5 ? "" : model.clock.principal.split(" ", -1)[0];
      group.report(ShardChange.RESIZED);
    }
    if (model.level >= 5) {
      startDelays(group, worker, join);
    }
    group.workers.put(worker.name, worker);
    worker.options = join.options();
    worker.draining = false;
    worker.graceEnd = 0;
    worker.lease = new LeaseId(model.index, join.nonce());
    model.leases.start(worker.lease, join.ttlMillis());
    group.report(ShardChange.JOINED, worker);
    return new Result.GroupJoined(group.count, worker.lease, join.ttlMillis(), join.ttlMillis());
  }

  private void startDelays(ModelGroup group, Worker worker, Command.JoinGroup join) {
    long now = model.now;
    long initial = join.options().initialDelayMillis();
    if (now < group.delayEnd) {
      group.delayEnd =
          Math.max(group.delayEnd, Math.min(now + initial, group.delayStart + 5 * initial));
    } else if (initial > 0 && group.workers(Worker::isActive).isEmpty()) {
      group.delayStart = now;
      group.delayEnd = now + initial;
    }
    boolean isKnown = group.workers.containsKey(worker.name);
    boolean returns = isKnown && now <= worker.graceEnd;
    long grace = join.options().graceMillis();
    group.ranked |= !isKnown;
    worker.graceUsedUp =
        returns && (worker.graceUsedUp || worker.absence(now) > worker.options.graceMillis());
    worker.usedGrace = returns ? Math.min(grace, Math.max(1, worker.absence(now))) : 0;
    worker.stableAt = now + join.ttlMillis() + Math.min(grace, 60_000);
    worker.delayEnd = now + join.options().rebalanceDelayMillis();
  }

  private Result noWorker(LeaseId lease) {
    return model.leases.get(lease) == null
        ? model.leases.missingLeaseFailure(lease)
        : new Failure.WorkerNotFound();
  }

  /** The first reason for each shard that the worker holds under the given token. */
  private static Map<Integer, String> reasons(ModelGroup group, Command.GiveBackShards give) {
    Map<Integer, String> reasons = new TreeMap<>();
    for (FailedShard failed : give.shards()) {
      int shard = failed.grant().shard();
      if (group.ownedBy(group.workerOf(give.lease())).contains(shard)
          && group.shards.get(shard).token() == failed.grant().token()) {
        reasons.putIfAbsent(shard, failed.reason());
      }
    }
    return reasons;
  }

  /** The caller counts the moving shards after the step. */
  private Result giveBack(ModelGroup group, Command.GiveBackShards give) {
    Worker worker = group.workerOf(give.lease());
    if (worker == null) {
      return noWorker(give.lease());
    }
    Map<Integer, String> reasons = reasons(group, give);
    List<Integer> kept = group.shardsOf(worker, Status.KEPT);
    List<Integer> added =
        kept.stream()
            .filter(one -> reasons.containsKey(one) && !group.givenBack.containsKey(one))
            .toList();
    Failure refusal = added.isEmpty() ? null : model.quotaRefusal(1_024L * added.size());
    if (refusal != null) {
      return refusal;
    }
    added.forEach(shard -> group.givenBack.put(shard, new ModelGivenBack(worker)));
    reasons.keySet().retainAll(group.givenBack.keySet());
    Map<String, List<Integer>> news = new TreeMap<>();
    reasons.forEach((shard, reason) -> {
      ModelGivenBack given = group.givenBack.get(shard);
      if (kept.contains(shard) && !given.ownerFails(model.now)) {
        news.computeIfAbsent(reason, _ -> new ArrayList<>()).add(shard);
      }
      given.ownerReported |= kept.contains(shard);
      given.report(worker, reason, model.now);
    });
    news.forEach((reason, shards) ->
        model.history.shards(
            ShardChange.GIVEN_BACK, group, worker.name, worker.lease, shards, reason));
    return new Result.ShardsGivenBack(0);
  }

  private Result drain(ModelGroup group, Command.DrainWorkers drain) {
    if (!group.workers.keySet().containsAll(drain.workers())) {
      return new Failure.WorkerNotFound();
    }
    long owned = 0;
    for (Worker worker : group.workers(one -> drain.workers().contains(one.name))) {
      owned += group.ownedBy(worker).size();
      if (worker.draining == drain.cancel()) {
        worker.draining = !worker.draining;
        group.report(worker.draining ? ShardChange.DRAINING : ShardChange.DRAIN_CANCELLED, worker);
      }
    }
    return new Result.WorkersDrained(owned);
  }

  private Result release(ModelGroup group, Command.ReleaseShards release) {
    Worker worker = group.workerOf(release.lease());
    if (worker == null) {
      return noWorker(release.lease());
    }
    List<Integer> held =
        release.shards().stream()
            .filter(named -> group.ownedBy(worker).contains(named.shard()))
            .filter(named -> group.shards.get(named.shard()).token() == named.token())
            .map(ShardToken::shard)
            .distinct()
            .toList();
    for (int shard : held) {
      if (group.shards.get(shard).status() != Status.MOVING) {
        return new Failure.ShardNotMoving(shard);
      }
    }
    group.unassign(ShardChange.RELEASED, worker, held.stream().sorted().toList());
    return new Result.ShardsReleased(held.size());
  }

  private Result resize(ModelGroup group, int count, boolean keepsTasks) {
    Failure refusal =
        count > group.count
            ? model.quotaRefusal(group.weight(count) - group.weight(group.count))
            : null;
    if (refusal != null) {
      return refusal;
    }
    group.count = count;
    if (keepsTasks && count != group.announced) {
      group.announced = count;
      group.report(ShardChange.RESIZED);
    }
    return new Result.Done();
  }

  private Result remove(ModelGroup group, @Nullable Worker worker) {
    if (worker == null) {
      return new Failure.WorkerNotFound();
    }
    if (worker.lease == null) {
      group.removeWorker(worker);
    } else if (!worker.removed) {
      worker.removed = true;
      group.report(ShardChange.REMOVED, worker);
    }
    return new Result.WorkerRemoved(worker.lease, timeLeft(worker.lease));
  }

  private Result delete(ModelGroup group) {
    long leases = group.workers.values().stream().filter(worker -> worker.lease != null).count();
    if (leases > 0) {
      return new Failure.NameInUse(leases, 0);
    }
    groups.remove(group.name);
    group.report(ShardChange.DELETED);
    return new Result.Done();
  }

  void leaseEnded(LeaseId lease, long ttl, LeaseEnd cause) {
    groupOf(lease).ifPresent(group -> endGrants(group, group.workerOf(lease), ttl, cause));
  }

  private void endGrants(ModelGroup group, Worker worker, long ttl, LeaseEnd cause) {
    List<Integer> toReserve = new ArrayList<>(group.shardsOf(worker, Status.KEPT, Status.RESERVED));
    toReserve.removeAll(group.givenBack.keySet());
    ShardChange change = cause == LeaseEnd.EXPIRED ? ShardChange.EXPIRED : ShardChange.RELEASED;
    group.unassign(change, worker, group.ownedBy(worker));
    if (worker.options.graceMillis() > 0 && worker.isActive()) {
      toReserve.forEach(
          shard -> group.shards.put(shard, new Assignment(worker, Status.RESERVED, 0, 0, 0)));
      model.history.shards(ShardChange.AWAY, group, worker.name, worker.lease, toReserve, "");
      worker.lease = null;
      worker.graceEnd = model.now + worker.options.graceMillis();
      if (model.now >= worker.stableAt) {
        worker.usedGrace = 0;
        worker.graceUsedUp = false;
      } else if (worker.usedGrace > 0 && cause == LeaseEnd.EXPIRED) {
        worker.usedGrace += ttl;
        worker.graceUsedUp |= worker.usedGrace > worker.options.graceMillis();
      }
      worker.stableAt = 0;
      worker.delayEnd = 0;
    } else {
      group.removeWorker(worker);
    }
    group.nextStep = Math.min(group.nextStep, model.now);
    if (cause != LeaseEnd.EXPIRED) {
      step(group);
    }
  }

  /** Returns the number of shards that the step has changed. */
  private int step(ModelGroup group) {
    return new ModelRebalance(model, group).run();
  }

  /** An empty entry runs the steps that have waited longest, until it has done enough work. */
  void runDueSteps() {
    List<ModelGroup> order = new ArrayList<>(groups.values());
    order.sort(Comparator.comparingLong(group -> group.nextStep));
    int work = 0;
    for (ModelGroup group : order) {
      if (group.nextStep <= model.now && work < stepSize) {
        work += 1 + group.workers.size() + group.givenBack.size();
        work += step(group);
        model.history.close();
      }
    }
  }

  /** The time from which some group needs a step. */
  public long nextStepMillis() {
    return groups.values().stream().mapToLong(group -> group.nextStep).min().orElse(Long.MAX_VALUE);
  }

  /** The answer to a retry. Results of other commands stay as they are. */
  Result replayed(Result first) {
    return switch (first) {
      case Result.GroupJoined(int count, LeaseId lease, long ttl, _) ->
          model.leases.get(lease) == null
              ? model.leases.missingLeaseFailure(lease)
              : new Result.GroupJoined(count, lease, ttl, timeLeft(lease));
      case Result.WorkerRemoved(LeaseId lease, _) ->
          new Result.WorkerRemoved(lease, timeLeft(lease));
      case Failure.WorkerExists(LeaseId lease, _) ->
          new Failure.WorkerExists(lease, timeLeft(lease));
      default -> first;
    };
  }

  private long timeLeft(@Nullable LeaseId lease) {
    return lease == null || model.leases.get(lease) == null ? 0 : model.leases.expiresIn(lease);
  }

  /** Compares a guard's name with the name of every granted shard. */
  List<ModelGuards.Holder> holders(Bytes name) {
    List<ModelGuards.Holder> holders = new ArrayList<>();
    for (ModelGroup group : groups.values()) {
      group.shards.forEach((number, shard) -> {
        if (shard.status() != Status.RESERVED
            && text(name).equals(text(group.name) + "/" + number)) {
          holders.add(new ModelGuards.Holder(shard.token(), shard.worker().lease));
        }
      });
    }
    return holders;
  }

  private static String text(Bytes name) {
    return new String(name.toArray(), StandardCharsets.ISO_8859_1);
  }

  Optional<ModelGroup> groupOf(LeaseId lease) {
    return groups.values().stream().filter(group -> group.workerOf(lease) != null).findAny();
  }

  boolean isWorker(LeaseId lease) {
    return groupOf(lease).isPresent();
  }

  boolean isRemoved(LeaseId lease) {
    return groupOf(lease).map(group -> group.workerOf(lease).removed).orElse(false);
  }

  int ownedBy(LeaseId lease) {
    return groupOf(lease).map(group -> group.ownedBy(group.workerOf(lease)).size()).orElse(0);
  }

  long weight() {
    return groups.values().stream().mapToLong(group -> group.weight(group.count)).sum();
  }
}
