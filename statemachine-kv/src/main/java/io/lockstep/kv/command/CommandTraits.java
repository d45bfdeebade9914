package io.lockstep.kv.command;

import static io.lockstep.kv.command.CommandTraits.Growth.BOUNDED;
import static io.lockstep.kv.command.CommandTraits.Growth.GROWS;
import static io.lockstep.kv.command.Level.FIRST;
import static io.lockstep.kv.command.Level.SECOND;
import static io.lockstep.kv.command.Level.THIRD;
import static io.lockstep.kv.command.RequestPriority.ACQUIRE;
import static io.lockstep.kv.command.RequestPriority.IDS;
import static io.lockstep.kv.command.RequestPriority.REMOVE;
import static io.lockstep.kv.command.RequestPriority.RENEW;
import static io.lockstep.kv.command.RequestPriority.SERVICE;
import static io.lockstep.kv.command.RequestPriority.WRITE;

import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;

/**
 * One row of the table of commands, which is {@link #of}.
 *
 * @param format the oldest request format that can encode the command
 * @param level the lowest {@link Level} at which the command may be proposed
 * @param priority decides when a node refuses the command under load or with a full disk
 * @param growth decides how many stored answers the command may use. Members must agree on it, so
 *     it must not change for a released command
 */
public record CommandTraits(int format, int level, RequestPriority priority, Growth growth) {
  /** The effect of a command on the size of the state. */
  public enum Growth {
    /** The command can make the state grow. */
    GROWS,
    /** The command renews, releases or removes something, or changes state of bounded size. */
    BOUNDED
  }

  /** The row of a command. Its guards can raise its format and its level. */
  public static CommandTraits of(Command command) {
    CommandTraits traits = table(command);
    if (!GuardCodec.needsFullForm(command)) {
      return traits;
    }
    return GuardCodec.namesShard(command)
        ? row(14, Level.FOURTH, traits.priority, traits.growth)
        : row(13, THIRD, traits.priority, traits.growth);
  }

  /** The table. The first matching row applies, so variants precede their command. */
  private static CommandTraits table(Command command) {
    return switch (command) {
      case Put c when c.lease() instanceof OwnTtl -> row(2, FIRST, WRITE, GROWS);
      case Put _ -> row(1, FIRST, WRITE, GROWS);
      case Delete _, DeletePrefix _ -> row(1, FIRST, REMOVE, BOUNDED);
      case Add c when !c.bounds().isNone() -> row(13, THIRD, WRITE, GROWS);
      case Add _ -> row(2, FIRST, WRITE, GROWS);
      case Command.Revert _ -> row(13, THIRD, WRITE, GROWS);
      case Command.Undo c when c.isStep() -> row(15, Level.FIFTH, WRITE, GROWS);
      case Command.Undo _ -> row(14, Level.FOURTH, WRITE, GROWS);
      case Txn c when c.transaction().hasBounds() -> row(13, THIRD, WRITE, GROWS);
      case Txn c when c.transaction().onlyRemoves() ->
          row(TxnCodec.formatOf(c), FIRST, REMOVE, BOUNDED);
      case Txn c -> row(TxnCodec.formatOf(c), FIRST, WRITE, GROWS);
      case LeaseGrant c when !c.labels().isEmpty() -> row(2, FIRST, ACQUIRE, GROWS);
      case LeaseGrant _ -> row(1, FIRST, ACQUIRE, GROWS);
      case NamedLeaseGrant _ -> row(3, FIRST, ACQUIRE, GROWS);
      case Renew c when !c.guards().isEmpty() -> row(9, FIRST, RENEW, BOUNDED);
      case Renew c -> row(CommandCodec.formatOf(c.renewals()), FIRST, RENEW, BOUNDED);
      case LeaseRevoke _ -> row(1, FIRST, RENEW, BOUNDED);
      case LockAcquire c when c.confirmable() -> row(11, FIRST, ACQUIRE, GROWS);
      case LockAcquire c -> row(LockRequestCodec.formatOf(c), FIRST, ACQUIRE, GROWS);
      case LockRelease c when c.name().kind() != LockKind.LOCK -> row(3, FIRST, RENEW, BOUNDED);
      case CancelWait c when c.request() != null -> row(8, FIRST, RENEW, BOUNDED);
      case CancelWait c when c.name().kind() != LockKind.LOCK -> row(3, FIRST, RENEW, BOUNDED);
      case LockRelease _, CancelWait _ -> row(1, FIRST, RENEW, BOUNDED);
      case ReleaseAfter _, RenewWithTtl _ -> row(13, THIRD, RENEW, BOUNDED);
      case ConfirmWaiter _ -> row(11, FIRST, RENEW, BOUNDED);
      case LockForce _, Transfer _, FinishOnce _ -> row(3, FIRST, RENEW, BOUNDED);
      case Proclaim _, AdvanceFence _ -> row(3, FIRST, WRITE, GROWS);
      case ReserveIds _ -> row(3, FIRST, SERVICE, GROWS);
      case TakeIds _, LeaseWorkerId _ -> row(3, FIRST, IDS, GROWS);
      case ArriveLatch _ -> row(3, FIRST, ACQUIRE, GROWS);
      case ClaimOnce _ -> row(9, FIRST, ACQUIRE, GROWS);
      case RemoveLatch _ -> row(3, FIRST, REMOVE, BOUNDED);
      case RemovePool _, RemoveOnce _ -> row(8, FIRST, REMOVE, BOUNDED);
      case Command.OfShards c -> ofShards(c);
      case SetLimits c when !c.changesAll() -> row(8, FIRST, SERVICE, BOUNDED);
      case SetLimits _, Compact _, ServerAlive _ -> row(1, FIRST, SERVICE, BOUNDED);
      case EtcdCompact _ -> row(13, THIRD, SERVICE, BOUNDED);
      case Command.SetQuota c when c.quota().level() > THIRD ->
          row(14, Level.FOURTH, SERVICE, BOUNDED);
      case Command.SetQuota _ -> row(13, THIRD, SERVICE, BOUNDED);
      case ServerGone _, FirstQuota _ -> row(8, FIRST, SERVICE, BOUNDED);
      case AnnounceAddress _ -> row(4, FIRST, SERVICE, BOUNDED);
      case PublishKey _ -> row(5, FIRST, SERVICE, BOUNDED);
      case RaiseRevision _, SetLeaderZone _ -> row(13, THIRD, SERVICE, BOUNDED);
      case ChangeAccess c when permitsShards(c) -> row(14, Level.FOURTH, SERVICE, GROWS);
      case ChangeAccess _ -> row(12, SECOND, SERVICE, GROWS);
      // The only format that is newer than its level allows. A node proposes this command only
      // after all members have reported that they support the new level.
      case RaiseLevel _ -> row(12, FIRST, SERVICE, BOUNDED);
    };
  }

  private static CommandTraits ofShards(Command.OfShards command) {
    return switch (command) {
      case Command.JoinGroup _ -> row(14, Level.FOURTH, ACQUIRE, GROWS);
      case Command.ResizeGroup _ -> row(14, Level.FOURTH, WRITE, GROWS);
      case Command.ReleaseShards _, Command.RemoveWorker _ -> row(14, Level.FOURTH, RENEW, BOUNDED);
      case Command.DeleteGroup _ -> row(14, Level.FOURTH, REMOVE, BOUNDED);
    };
  }

  private static boolean permitsShards(ChangeAccess command) {
    return command.change() instanceof AccessChange.PutRole(Role role)
        && role.permissions().stream().anyMatch(permission -> permission.on() == ObjectKind.SHARD);
  }

  private static CommandTraits row(int format, int level, RequestPriority priority, Growth growth) {
    return new CommandTraits(format, level, priority, growth);
  }
}
