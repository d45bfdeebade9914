package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.BreakDeadlock;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Compare;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.Transaction;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the permissions that each command needs. Write permission on an object also lets the client
 * see that object in results and errors. Only the value of a key needs read permission as well.
 *
 * <p>The switches have no default, so that a new command does not compile until its permissions are
 * listed here.
 */
public final class Needs {
  private final Consumer<Need> out;

  private Needs(Consumer<Need> out) {
    this.out = out;
  }

  /** Passes each permission that {@code command} needs to {@code out}. */
  public static void of(Command command, Consumer<Need> out) {
    new Needs(out).add(command);
  }

  /** The permission that a watch needs. */
  public static Need of(Selection selection) {
    return switch (selection) {
      case Selection.OneKey(Bytes key) -> Need.onKey(Verb.READ, key);
      case Selection.KeyPrefix(Bytes prefix) ->
          new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(prefix));
      case Selection.KeysIn(KeyRange range) -> new Need.OnRange(ObjectKind.KEY, Verb.READ, range);
      case Selection.One(Topic topic, Bytes name) -> {
        LeaseId lease = topic == Topic.LEASE ? LeaseId.parse(name.utf8()) : null;
        yield lease == null
            ? ofTopic(topic, KeyRange.of(name))
            : new Need.OnLease(lease, Verb.READ);
      }
      case Selection.OfWorker worker -> ofTopic(Topic.SHARD, worker.names());
      case Selection.Prefix(Topic topic, Bytes prefix) -> ofTopic(topic, KeyRange.prefix(prefix));
    };
  }

  private static Need ofTopic(Topic topic, KeyRange names) {
    ObjectKind kind =
        switch (topic) {
          case LOCK -> ObjectKind.LOCK;
          case ELECTION -> ObjectKind.ELECTION;
          case SEMAPHORE -> ObjectKind.SEMAPHORE;
          case FENCE -> ObjectKind.FENCE;
          case SEQUENCE -> ObjectKind.SEQUENCE;
          case ONCE -> ObjectKind.ONCE;
          case SHARD -> ObjectKind.SHARD;
          case LEASE -> ObjectKind.LEASE;
          case MEMBER -> ObjectKind.CLUSTER;
        };
    return kind.isNamed() ? new Need.OnRange(kind, Verb.READ, names) : Need.on(kind, Verb.READ);
  }

  private void add(Command command) {
    switch (command) {
      case Put put -> {
        key(Verb.WRITE, put.key());
        readKeyIf(put.returnCurrent(), put.key());
        binding(put.lease());
        guards(put.guards());
      }
      case Delete delete -> {
        key(Verb.WRITE, delete.key());
        readKeyIf(delete.returnCurrent(), delete.key());
        guards(delete.guards());
      }
      case DeletePrefix delete -> {
        keys(Verb.WRITE, KeyRange.prefix(delete.prefix()));
        guards(delete.guards());
      }
      case Add add -> counter(add);
      case Txn txn -> {
        transaction(txn.transaction());
        guards(txn.guards());
      }
      case Command.Revert revert -> {
        keys(Verb.READ, KeyRange.prefix(revert.prefix()));
        keys(Verb.WRITE, KeyRange.prefix(revert.prefix()));
      }
      case Command.Undo _ -> {} // Only the history tells its keys, so UndoneKeys checks them.
      case LeaseGrant _, NamedLeaseGrant _ -> out.accept(Need.on(ObjectKind.LEASE, Verb.WRITE));
      case LeaseRevoke revoke -> out.accept(new Need.OnLease(revoke.lease(), Verb.WRITE));
      case Renew renew -> {
        renew.renewals().forEach(this::renewal);
        guards(renew.guards());
      }
      case LockAcquire acquire -> acquire(acquire);
      case LockRelease release -> lock(Verb.WRITE, release.name());
      case ReleaseAfter release -> lock(Verb.WRITE, release.name());
      case RenewWithTtl renew -> renewal(renew.renewal());
      case CancelWait cancel -> lock(Verb.WRITE, cancel.name());
      case Proclaim proclaim -> lock(Verb.WRITE, proclaim.name());
      case Transfer transfer -> lock(Verb.WRITE, transfer.name());
      case LockForce force -> lock(Verb.ADMIN, force.name());
      case OfIds ids -> ids(ids);
      case Command.OfShards shards -> name(ObjectKind.SHARD, verbOf(shards), shards.group());
      case OfLatchesAndPeriods latchOrPeriod -> latchOrPeriod(latchOrPeriod);
      case Compact _, EtcdCompact _, SetLimits _, RaiseLevel _, RaiseRevision _, SetLeaderZone _ ->
          out.accept(Need.on(ObjectKind.CLUSTER, Verb.ADMIN));
      case Command.OfTree tree -> tree(tree);
      case ClaimBackup _, ReportBackup _ -> out.accept(Need.on(ObjectKind.BACKUP, Verb.READ));
      case Command.SetQuota _, RetireBackups _ ->
          out.accept(Need.on(ObjectKind.CLUSTER, Verb.ADMIN));
      case ChangeAccess _ -> out.accept(Need.on(ObjectKind.USER, Verb.ADMIN));
      case Command.FailStart(JobName job, _) -> name(job.kind(), Verb.WRITE, job.text());
      case Command.PauseJob(JobName job, _) -> name(job.kind(), Verb.ADMIN, job.text());
      case Command.ForgetJob(JobName job) -> name(job.kind(), Verb.ADMIN, job.text());
      case ConfirmWaiter _, ServerAlive _, ServerGone _, BreakDeadlock _ ->
          out.accept(new Need.OnlyNodes());
      case AnnounceAddress _, PublishKey _, FirstQuota _ -> out.accept(new Need.OnlyNodes());
    }
  }

  private void tree(Command.OfTree command) {
    switch (command) {
      // A refused write must not stop the next, so TreeSteps checks each step by itself.
      case OpenSession _, ResumeSession _, CloseSession _, WriteTree _, EditNodes _ -> {}
      case AddPart _ -> out.accept(new Need.OnlyNodes());
      case RemoveSession _ -> out.accept(Need.on(ObjectKind.LEASE, Verb.ADMIN));
      // An import chooses zxids, which are fencing tokens, and can change the root.
      case ImportNodes _ -> {
        out.accept(Need.on(ObjectKind.CLUSTER, Verb.ADMIN));
        subtree(Verb.READ, "/");
        subtree(Verb.WRITE, "/");
      }
      case RevertNodes(RestoreBatch revert) -> {
        subtree(Verb.READ, revert.path());
        subtree(Verb.WRITE, revert.path());
      }
    }
  }

  private void counter(Add add) {
    key(Verb.READ, add.key());
    key(Verb.WRITE, add.key());
    guards(add.guards());
  }

  private void acquire(LockAcquire acquire) {
    acquire.names().forEach(name -> lock(Verb.WRITE, name));
    if (acquire.leaseSource() instanceof LeaseSource.ExistingLease existing) {
      out.accept(new Need.OnLease(existing.lease(), Verb.WRITE));
    }
  }

  private static Verb verbOf(Command.OfShards command) {
    return switch (command) {
      case Command.JoinGroup _, Command.ReleaseShards _ -> Verb.WRITE;
      case Command.GiveBackShards _, Command.DrainWorkers _ -> Verb.WRITE;
      case Command.ResizeGroup _, Command.RemoveWorker _, Command.DeleteGroup _ -> Verb.ADMIN;
    };
  }

  private void ids(OfIds command) {
    switch (command) {
      case ReserveIds _ -> out.accept(new Need.OnlyNodes());
      case TakeIds take -> name(ObjectKind.SEQUENCE, Verb.WRITE, take.name());
      case SetSequence set -> name(ObjectKind.SEQUENCE, Verb.ADMIN, set.name());
      case AdvanceFence advance -> name(ObjectKind.FENCE, Verb.WRITE, advance.name());
      case LeaseWorkerId lease -> name(ObjectKind.WORKER, Verb.WRITE, lease.name());
      case RemovePool remove -> name(ObjectKind.WORKER, Verb.ADMIN, remove.name());
    }
  }

  private void latchOrPeriod(OfLatchesAndPeriods command) {
    switch (command) {
      case ArriveLatch arrive -> name(ObjectKind.LATCH, Verb.WRITE, arrive.name());
      case RemoveLatch remove -> name(ObjectKind.LATCH, Verb.ADMIN, remove.name());
      case ClaimOnce claim -> name(ObjectKind.ONCE, Verb.WRITE, claim.name());
      case FinishOnce finish -> name(ObjectKind.ONCE, Verb.WRITE, finish.name());
      case Command.ReopenPeriod reopen -> name(ObjectKind.ONCE, Verb.ADMIN, reopen.name());
      case RemoveOnce remove -> name(ObjectKind.ONCE, Verb.ADMIN, remove.name());
    }
  }

  private void renewal(Renewal renewal) {
    switch (renewal) {
      case Renewal.OfLease lease -> out.accept(new Need.OnLease(lease.lease(), Verb.WRITE));
      case Renewal.OfGrant grant -> lock(Verb.WRITE, grant.lock());
      case Renewal.OfKey key -> key(Verb.WRITE, key.key());
      case Renewal.OfSession _ -> {}
      case Renewal.OfTicket ticket -> lock(Verb.WRITE, ticket.lock());
    }
  }

  private void transaction(Transaction transaction) {
    transaction.conditions().forEach(this::condition);
    transaction.then().forEach(this::operation);
    if (transaction.otherwise() != null) {
      transaction.otherwise().forEach(this::operation);
    }
  }

  private void condition(Compare condition) {
    switch (condition) {
      case Compare.Keys compare -> keys(Verb.READ, compare.range());
      case Compare.Existence existence -> keys(Verb.READ, existence.range());
      case Compare.LockHeld held -> guard(held.guard());
      case Compare.FenceAt at -> name(ObjectKind.FENCE, Verb.READ, at.fence());
      case Compare.LeaseAlive alive -> out.accept(new Need.OnLease(alive.lease(), Verb.READ));
    }
  }

  private void operation(Operation operation) {
    switch (operation) {
      case Operation.Put put -> {
        key(Verb.WRITE, put.key());
        binding(put.lease());
      }
      case Operation.Add add -> {
        key(Verb.READ, add.key());
        key(Verb.WRITE, add.key());
      }
      case Operation.Get get -> keys(Verb.READ, get.range());
      case Operation.Delete delete -> keys(Verb.WRITE, delete.range());
      case Operation.Find find -> keys(Verb.READ, find.query().range());
      case Operation.Rewrite rewrite -> {
        key(Verb.WRITE, rewrite.key());
        binding(rewrite.lease());
      }
      case Operation.Nested nested -> transaction(nested.transaction());
    }
  }

  private void binding(LeaseBinding binding) {
    if (binding instanceof LeaseBinding.Attach attach) {
      out.accept(new Need.OnLease(attach.lease(), Verb.WRITE));
    }
  }

  private void guards(List<LockGuard> guards) {
    guards.forEach(this::guard);
  }

  private void guard(LockGuard guard) {
    Bytes name = guard.kind() == GuardKind.SHARD ? ShardName.groupOf(guard.name()) : guard.name();
    name(guard.kind().object(), Verb.READ, name);
  }

  private void lock(Verb verb, LockName name) {
    out.accept(Need.onLock(verb, name));
  }

  private void name(ObjectKind on, Verb verb, Bytes name) {
    out.accept(new Need.OnName(on, verb, name));
  }

  private void key(Verb verb, Bytes key) {
    name(ObjectKind.KEY, verb, key);
  }

  private void readKeyIf(boolean returnsValue, Bytes key) {
    if (returnsValue) {
      key(Verb.READ, key);
    }
  }

  private void subtree(Verb verb, String path) {
    out.accept(new Need.OnRange(ObjectKind.TREE, verb, TreeAccess.subtree(path)));
  }

  private void keys(Verb verb, KeyRange range) {
    out.accept(new Need.OnRange(ObjectKind.KEY, verb, range));
  }
}
