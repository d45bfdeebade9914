package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.Add;
import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.BreakDeadlock;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ChangeAccess;
import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.RaiseRevision;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Command.SetLeaderZone;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Command.Txn;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.KeyCondition.Absent;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyCondition.Present;
import io.lockstep.kv.command.KeyCondition.RevisionIs;
import io.lockstep.kv.command.LeaseBinding.Attach;
import io.lockstep.kv.command.LeaseBinding.Detach;
import io.lockstep.kv.command.LeaseBinding.KeepLease;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.Renewal.OfKey;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.Renewal.OfTicket;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary encoding of commands. Decoding any bytes returns a command within the bounds below or
 * throws {@link Malformed}. The lengths of keys and values are checked when the command is
 * executed, so that the client gets a failure that names the limit. Never renumber a tag. A new
 * option of a command gets a flag in {@link CommandFlags}, and not a tag.
 */
final class CommandCodec {
  static final int RENEWALS_MAX = 10_000;
  static final int VALUE_BYTES_MAX = 64 << 20;

  private static final int ANNOUNCE = 49;
  private static final int PUBLISH = 50;
  private static final int SET_LIMITS = 53;
  private static final int FIRST_QUOTA = 54;
  private static final int RENEW_GUARDED = 55;
  private static final int RAISE_REVISION = 63;
  private static final int RAISE_LEVEL = 58;
  private static final int CHANGE_ACCESS = 59;
  private static final int ETCD_COMPACT = 60;
  private static final int ADD_BOUNDED = 102;
  private static final int SET_LEADER_ZONE = 103;
  private static final int ADD_WITH_TTL = 104;
  private static final int COMPACT = 11;
  private static final int COMPACT_GRANTS = 129;

  /** The flag of a {@link Compact} that has a revision for counters. */
  private static final int COUNTERS = 1;

  private CommandCodec() {}

  static void write(ByteWriter out, Command command) {
    switch (command) {
      case Put put -> writePut(out.u8(1), put);
      case Delete delete -> writeDelete(out.u8(2), delete);
      case DeletePrefix delete -> {
        out.u8(3).bytes(delete.prefix()).varint(delete.limit());
        GuardCodec.write(out, delete.guards());
      }
      case Command.Revert revert -> RevertCodec.write(out, revert);
      case Command.Undo undo -> RevertCodec.write(out, undo);
      case LeaseGrant(long ttlMillis, long nonce, List<Label> labels) -> {
        out.u8(labels.isEmpty() ? 4 : 15).varint(ttlMillis).i64(nonce);
        if (!labels.isEmpty()) {
          FieldCodec.write(out, labels);
        }
      }
      case Renew renew -> writeRenew(out, renew);
      case LeaseRevoke revoke -> FieldCodec.write(out.u8(6), revoke.lease());
      case LockAcquire acquire -> LockRequestCodec.write(out, acquire);
      case LockRelease release -> LockCodec.write(out, release);
      case ReleaseAfter release -> LockCodec.write(out, release);
      case RenewWithTtl renew -> LockCodec.write(out, renew);
      case CancelWait cancel -> LockCodec.write(out, cancel);
      case ConfirmWaiter confirm -> LockCodec.write(out, confirm);
      case LockForce force -> LockCodec.write(out, force);
      case Proclaim proclaim -> LockCodec.write(out, proclaim);
      case Transfer transfer -> LockCodec.write(out, transfer);
      case ServerAlive alive -> FieldCodec.write(out.u8(10), alive.server());
      case Command.OfJobs jobs -> LatchOnceCodec.write(out, jobs);
      case BreakDeadlock(Cycle cycle) -> cycle.write(out.u8(LockCodec.BREAK_DEADLOCK));
      case ServerGone gone -> FieldCodec.write(out.u8(LockCodec.SERVER_GONE), gone.server());
      case AnnounceAddress(NodeId member, String url) ->
          out.u8(ANNOUNCE).text(member.text()).text(url);
      case PublishKey(NodeId member, Bytes publicKey) ->
          out.u8(PUBLISH).text(member.text()).bytes(publicKey);
      case SetLeaderZone(String zone) -> out.u8(SET_LEADER_ZONE).text(zone);
      case Compact compact -> writeCompact(out, compact);
      case EtcdCompact compact -> out.u8(ETCD_COMPACT).varint(compact.revision());
      case SetLimits set -> writeSetLimits(out, set);
      case Command.SetQuota(Quota quota) -> QuotaCodec.write(out.u8(QuotaCodec.SET_QUOTA), quota);
      case FirstQuota first -> out.u8(FIRST_QUOTA).varint(first.bytes());
      case ChangeAccess(long ifVersion, AccessChange change) ->
          AccessCodec.write(out.u8(CHANGE_ACCESS).varint(ifVersion), change);
      case RaiseLevel raise -> out.u8(RAISE_LEVEL).varint(raise.level());
      case RaiseRevision raise -> out.u8(RAISE_REVISION).varint(raise.revision());
      case Add add -> writeAdd(out, add);
      case OfIds ids -> IdCommandCodec.write(out, ids);
      case Command.OfBackups backups -> BackupCodec.write(out, backups);
      case Command.OfTree tree -> TreeCodec.write(out, tree);
      case Command.OfShards shards -> ShardCodec.write(out, shards);
      case OfLatchesAndPeriods latchesAndPeriods -> LatchOnceCodec.write(out, latchesAndPeriods);
      case Txn(Transaction transaction, List<LockGuard> guards) -> {
        TxnCodec.write(out.u8(14), transaction);
        GuardCodec.write(out, guards);
      }
      case NamedLeaseGrant(long ttlMillis, long name) -> out.u8(48).varint(ttlMillis).i64(name);
    }
  }

  static Command read(ByteReader in) {
    int first = in.u8();
    boolean hasFlags = first == CommandFlags.PREFIX;
    CommandFlags flags = hasFlags ? CommandFlags.read(in) : new CommandFlags(0);
    Command command = read(hasFlags ? in.u8() : first, flags, in);
    flags.end();
    return command;
  }

  private static Command read(int tag, CommandFlags flags, ByteReader in) {
    return switch (tag) {
      case 1 -> readPut(in);
      case 2 -> new Delete(in.bytes(), readCondition(in), GuardCodec.readList(in), in.bool());
      case 3 -> new DeletePrefix(in.bytes(), in.varint(), GuardCodec.readList(in));
      case RevertCodec.REVERT -> RevertCodec.readRevert(in);
      case RevertCodec.UNDO, RevertCodec.UNDO_STEP -> RevertCodec.readUndo(tag, in);
      case 4 -> new LeaseGrant(FieldCodec.millis(in), in.i64());
      case 5 -> new Renew(readRenewals(in));
      case 6 -> new LeaseRevoke(FieldCodec.leaseId(in));
      case 8 -> new LockRelease(in.bytes(), LockCodec.readGrantReference(in));
      case 9 -> new CancelWait(LockName.lock(in.bytes()), FieldCodec.ticketId(in));
      case 10 -> new ServerAlive(FieldCodec.server(in));
      case COMPACT -> readCompact(flags, in);
      case COMPACT_GRANTS -> new Compact(in.varint(), Fields.number(in) + 1);

      case ETCD_COMPACT -> new EtcdCompact(in.varint());
      case 12 -> new SetLimits(LimitsCodec.read(in));
      case 13, ADD_BOUNDED, ADD_WITH_TTL -> readAdd(in, tag);
      case 15 -> readLabelledGrant(in);
      case 14 -> new Txn(TxnCodec.read(in), GuardCodec.readList(in));
      case LockCodec.RELEASE -> LockCodec.readRelease(in);
      case LockCodec.RELEASE_AFTER -> LockCodec.readReleaseAfter(in);
      case LockCodec.RENEW_WITH_TTL -> LockCodec.readRenewWithTtl(in);
      case LockCodec.CANCEL_ALL -> LockCodec.readCancelAll(in);
      case LockCodec.CANCEL_REQUEST -> LockCodec.readCancelRequest(in);
      case LockCodec.SERVER_GONE -> new ServerGone(FieldCodec.server(in));
      case LockRequestCodec.PLAIN,
          LockRequestCodec.ONE,
          LockRequestCodec.SEVERAL,
          LockRequestCodec.DELAYED,
          LockRequestCodec.WITH_INTENT,
          LockRequestCodec.CONFIRMABLE ->
          LockRequestCodec.read(in, tag);
      case LockCodec.CONFIRM_WAITER -> LockCodec.readConfirmWaiter(in);
      case LatchOnceCodec.FORGET_JOB -> new Command.ForgetJob(new JobName(in.bytes(), in.bool()));
      case LatchOnceCodec.FAIL_START -> LatchOnceCodec.readFailStart(in);
      case LatchOnceCodec.PAUSE_JOB -> LatchOnceCodec.readPause(in);
      case LockCodec.BREAK_DEADLOCK -> new BreakDeadlock(Cycle.read(in));
      case LockCodec.FORCE, LockCodec.FORCE_LEASE -> LockCodec.readForce(tag, in);
      case 48 -> new NamedLeaseGrant(FieldCodec.millis(in), in.i64());
      case ANNOUNCE -> new AnnounceAddress(Fields.node(in), Fields.address(in));
      case SET_LEADER_ZONE -> new SetLeaderZone(Zones.read(in));
      case PUBLISH -> readPublish(in);
      case SET_LIMITS -> new SetLimits(LimitsCodec.readChanges(in));
      case RENEW_GUARDED -> readGuardedRenew(in);
      case QuotaCodec.SET_QUOTA -> new Command.SetQuota(QuotaCodec.read(in));
      case FIRST_QUOTA -> new FirstQuota(FieldCodec.number(in, LimitsCodec.LIMIT_MAX));
      case CHANGE_ACCESS -> new ChangeAccess(in.varint(), AccessCodec.readChange(in));
      case RAISE_LEVEL -> new RaiseLevel((int) FieldCodec.number(in, Integer.MAX_VALUE));
      case RAISE_REVISION -> new RaiseRevision(FieldCodec.number(in, RaiseRevision.MAX));
      case LockCodec.PROCLAIM -> LockCodec.readProclaim(in);
      case LockCodec.TRANSFER -> LockCodec.readTransfer(in);
      default -> readOfFamily(tag, flags, in);
    };
  }

  /** Reads a command whose family has a range of tags and a codec of its own. */
  private static Command readOfFamily(int tag, CommandFlags flags, ByteReader in) {
    if (tag < IdCommandCodec.FIRST_TAG) {
      throw new Malformed("unknown command " + tag);
    }
    if (tag >= TreeCodec.OPEN) {
      return TreeCodec.read(tag, in);
    }
    if (tag >= ShardCodec.FIRST_COMMAND) {
      return ShardCodec.readCommand(tag, in);
    }
    if (tag >= BackupCodec.CLAIM && tag <= BackupCodec.RETIRE) {
      return BackupCodec.read(tag, flags, in);
    }
    return tag < LatchOnceCodec.FIRST_TAG
        ? IdCommandCodec.read(tag, flags, in)
        : LatchOnceCodec.read(tag, in);
  }

  private static void writeSetLimits(ByteWriter out, SetLimits set) {
    if (set.changesAll()) {
      LimitsCodec.write(out.u8(12), Limits.DEFAULT.with(set.changes()));
    } else {
      LimitsCodec.write(out.u8(SET_LIMITS), set.changes());
    }
  }

  private static PublishKey readPublish(ByteReader in) {
    NodeId member = Fields.node(in);
    Bytes publicKey = FieldCodec.bytes(in, MemberPublicKey.BYTES);
    if (publicKey.length() != MemberPublicKey.BYTES) {
      throw new Malformed("a public key has " + publicKey.length() + " bytes");
    }
    return new PublishKey(member, publicKey);
  }

  private static void writePut(ByteWriter out, Put put) {
    out.bytes(put.key()).bytes(put.value()).text(put.contentType());
    write(out, put.lease());
    writeCondition(out, put.condition());
    GuardCodec.write(out, put.guards());
    out.bool(put.returnCurrent());
  }

  static void write(ByteWriter out, LeaseBinding lease) {
    switch (lease) {
      case Detach() -> out.u8(0);
      case KeepLease() -> out.u8(1);
      case Attach(LeaseId id) -> FieldCodec.write(out.u8(2), id);
      case OwnTtl(long ttlMillis, long nonce) -> out.u8(3).varint(ttlMillis).i64(nonce);
    }
  }

  static LeaseBinding readBinding(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 0 -> new Detach();
      case 1 -> new KeepLease();
      case 2 -> new Attach(FieldCodec.leaseId(in));
      case 3 -> readTtl(in);
      default -> throw new Malformed("unknown lease binding " + tag);
    };
  }

  static OwnTtl readTtl(ByteReader in) {
    return new OwnTtl(FieldCodec.millis(in), in.i64());
  }

  private static LeaseGrant readLabelledGrant(ByteReader in) {
    LeaseGrant grant = new LeaseGrant(FieldCodec.millis(in), in.i64(), FieldCodec.labels(in));
    if (grant.labels().isEmpty()) {
      throw new Malformed("the list of labels is empty");
    }
    return grant;
  }

  private static void writeAdd(ByteWriter out, Add add) {
    out.u8(add.ttl() != null ? ADD_WITH_TTL : add.bounds().isNone() ? 13 : ADD_BOUNDED);
    out.bytes(add.key()).i64(add.delta());
    writeCondition(out, add.condition());
    GuardCodec.write(out, add.guards());
    add.bounds().write(out.bool(add.returnCurrent()), add.ttl());
  }

  private static Add readAdd(ByteReader in, int tag) {
    return new Add(
        in.bytes(),
        in.i64(),
        readCondition(in),
        GuardCodec.readList(in),
        in.bool(),
        switch (tag) {
          case ADD_BOUNDED -> Bounds.read(in);
          case ADD_WITH_TTL -> Bounds.readAny(in);
          default -> Bounds.NONE;
        },
        tag == ADD_WITH_TTL ? readTtl(in) : null);
  }

  private static Put readPut(ByteReader in) {
    Bytes key = in.bytes();
    Bytes value = FieldCodec.bytes(in, VALUE_BYTES_MAX);
    String contentType = FieldCodec.text(in);
    LeaseBinding lease = readBinding(in);
    return new Put(
        key, value, contentType, lease, readCondition(in), GuardCodec.readList(in), in.bool());
  }

  private static void writeDelete(ByteWriter out, Delete delete) {
    out.bytes(delete.key());
    writeCondition(out, delete.condition());
    GuardCodec.write(out, delete.guards());
    out.bool(delete.returnCurrent());
  }

  private static void writeCondition(ByteWriter out, KeyCondition condition) {
    switch (condition) {
      case Always() -> out.u8(0);
      case Absent() -> out.u8(1);
      case Present() -> out.u8(2);
      case RevisionIs(long revision) -> out.u8(3).varint(revision);
    }
  }

  private static KeyCondition readCondition(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 0 -> new Always();
      case 1 -> new Absent();
      case 2 -> new Present();
      case 3 -> new RevisionIs(in.varint());
      default -> throw new Malformed("unknown condition " + tag);
    };
  }

  /** Returns the oldest request format that can encode these renewals. */
  static int formatOf(List<Renewal> renewals) {
    int format = 1;
    for (Renewal renewal : renewals) {
      format =
          Math.max(
              format,
              switch (renewal) {
                case OfLease lease -> 1;
                case OfGrant grant -> isLockByToken(grant) ? 1 : 3;
                case OfKey key -> 2;
                case OfTicket ticket -> 3;
                case Renewal.OfSession session -> 15;
              });
    }
    return format;
  }

  /**
   * Whether {@code grant} refers to a plain lock by token. Format 1 can encode no other reference.
   */
  private static boolean isLockByToken(OfGrant grant) {
    return grant.lock().kind() == LockKind.LOCK && grant.grant() instanceof ByToken;
  }

  private static void writeRenew(ByteWriter out, Renew renew) {
    writeRenewals(out.u8(renew.guards().isEmpty() ? 5 : RENEW_GUARDED), renew);
    if (!renew.guards().isEmpty()) {
      GuardCodec.write(out, renew.guards());
    }
  }

  private static void writeRenewals(ByteWriter out, Renew renew) {
    out.varint(renew.renewals().size());
    for (Renewal renewal : renew.renewals()) {
      switch (renewal) {
        case OfLease(LeaseId lease) -> FieldCodec.write(out.u8(0), lease);
        case OfGrant grant -> {
          if (isLockByToken(grant) && grant.grant() instanceof ByToken(long token)) {
            out.u8(1).bytes(grant.lock().text()).varint(token);
          } else {
            FieldCodec.write(out.u8(3), grant.lock());
            LockCodec.write(out, grant.grant());
          }
        }
        case OfKey(Bytes key) -> out.u8(2).bytes(key);
        case Renewal.OfSession(long id, long connection) -> out.u8(5).varint(id).varint(connection);
        case OfTicket(LockName lock, TicketId ticket) -> {
          FieldCodec.write(out.u8(4), lock);
          FieldCodec.write(out, ticket);
        }
      }
    }
  }

  private static Renew readGuardedRenew(ByteReader in) {
    Renew renew = new Renew(readRenewals(in), GuardCodec.readList(in));
    if (renew.guards().isEmpty()) {
      throw new Malformed("the list of guards is empty");
    }
    return renew;
  }

  private static List<Renewal> readRenewals(ByteReader in) {
    int count = FieldCodec.count(in, RENEWALS_MAX);
    List<Renewal> renewals = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int tag = in.u8();
      renewals.add(
          switch (tag) {
            case 0 -> new OfLease(FieldCodec.leaseId(in));
            case 1 -> new OfGrant(in.bytes(), in.varint());
            case 2 -> new OfKey(in.bytes());
            case 3 -> new OfGrant(FieldCodec.lockName(in), LockCodec.readGrantReference(in));
            case 4 -> new OfTicket(FieldCodec.lockName(in), FieldCodec.ticketId(in));
            case 5 -> new Renewal.OfSession(in.varint(), in.varint());
            default -> throw new Malformed("unknown renewal " + tag);
          });
    }
    return renewals;
  }

  private static Compact readCompact(CommandFlags flags, ByteReader in) {
    long revision = in.varint();
    return flags.take(COUNTERS)
        ? new Compact(revision, Fields.number(in), Fields.number(in) + 1)
        : new Compact(revision);
  }

  private static void writeCompact(ByteWriter out, Compact compact) {
    if (compact.countersRevision() != 0) {
      CommandFlags.writeTag(out, COMPACT, COUNTERS)
          .varint(compact.revision())
          .varint(compact.grantsRevision())
          .varint(compact.countersRevision() - 1);
    } else if (compact.grantsRevision() == 0) {
      out.u8(COMPACT).varint(compact.revision());
    } else {
      out.u8(COMPACT_GRANTS).varint(compact.revision()).varint(compact.grantsRevision() - 1);
    }
  }
}
