package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The encoding of commands for locks, elections and semaphores within {@link CommandCodec}. A
 * command that fits into format 1 is written in format 1, so each command has one encoding.
 */
final class LockCodec {
  static final int RELEASE = 41;
  static final int CANCEL_ALL = 42;
  static final int PROCLAIM = 43;
  static final int TRANSFER = 44;
  static final int FORCE = 45;
  static final int CANCEL_REQUEST = 51;
  static final int SERVER_GONE = 52;
  static final int CONFIRM_WAITER = 57;
  static final int RELEASE_AFTER = 100;
  static final int RENEW_WITH_TTL = 101;
  static final int BREAK_DEADLOCK = 109;
  static final int FORCE_LEASE = 128;

  private LockCodec() {}

  private static boolean isLock(LockName name) {
    return name.kind() == LockKind.LOCK;
  }

  static void write(ByteWriter out, ConfirmWaiter confirm) {
    FieldCodec.write(out.u8(CONFIRM_WAITER), confirm.name());
    FieldCodec.write(out, confirm.ticket());
    FieldCodec.write(out, confirm.server());
    out.bool(confirm.connected());
  }

  static ConfirmWaiter readConfirmWaiter(ByteReader in) {
    return new ConfirmWaiter(
        FieldCodec.lockName(in), FieldCodec.ticketId(in), FieldCodec.server(in), in.bool());
  }

  static void write(ByteWriter out, LockRelease release) {
    if (isLock(release.name())) {
      out.u8(8).bytes(release.name().text());
    } else {
      FieldCodec.write(out.u8(RELEASE), release.name());
    }
    write(out, release.grant());
  }

  static LockRelease readRelease(ByteReader in) {
    return new LockRelease(FieldCodec.electionOrSemaphoreName(in), readGrantReference(in));
  }

  static void write(ByteWriter out, ReleaseAfter release) {
    FieldCodec.write(out.u8(RELEASE_AFTER), release.name());
    write(out, release.grant());
    out.varint(release.delayMillis());
  }

  static ReleaseAfter readReleaseAfter(ByteReader in) {
    return new ReleaseAfter(FieldCodec.lockName(in), readGrantReference(in), FieldCodec.millis(in));
  }

  static void write(ByteWriter out, RenewWithTtl renew) {
    FieldCodec.write(out.u8(RENEW_WITH_TTL), renew.name());
    write(out, renew.grant());
    out.varint(renew.ttlMillis());
  }

  static RenewWithTtl readRenewWithTtl(ByteReader in) {
    return new RenewWithTtl(FieldCodec.lockName(in), readGrantReference(in), FieldCodec.millis(in));
  }

  static void write(ByteWriter out, CancelWait cancel) {
    Long request = cancel.request();
    if (request != null) {
      FieldCodec.write(out.u8(CANCEL_REQUEST), cancel.name());
      FieldCodec.write(out, cancel.ticket());
      out.bool(cancel.keepGrant()).i64(request);
    } else if (isLock(cancel.name())) {
      out.u8(9).bytes(cancel.name().text());
      FieldCodec.write(out, cancel.ticket());
    } else {
      FieldCodec.write(out.u8(CANCEL_ALL), cancel.name());
      FieldCodec.write(out, cancel.ticket());
      out.bool(false);
    }
  }

  static CancelWait readCancelAll(ByteReader in) {
    CancelWait cancel =
        new CancelWait(FieldCodec.electionOrSemaphoreName(in), FieldCodec.ticketId(in));
    if (in.bool()) {
      throw new Malformed("only the cancellation of a single request can keep the grant");
    }
    return cancel;
  }

  static CancelWait readCancelRequest(ByteReader in) {
    return new CancelWait(FieldCodec.lockName(in), FieldCodec.ticketId(in), in.bool(), in.i64());
  }

  static void write(ByteWriter out, LockForce force) {
    LeaseId lease = force.lease();
    FieldCodec.write(out.u8(lease == null ? FORCE : FORCE_LEASE), force.name());
    out.varint(force.token());
    if (lease != null) {
      FieldCodec.write(out, lease);
    }
    out.text(force.reason());
  }

  static LockForce readForce(int tag, ByteReader in) {
    return new LockForce(
        FieldCodec.lockName(in),
        in.varint(),
        tag == FORCE_LEASE ? FieldCodec.leaseId(in) : null,
        FieldCodec.text(in));
  }

  static void write(ByteWriter out, Proclaim proclaim) {
    FieldCodec.write(out.u8(PROCLAIM), proclaim.name());
    write(out, proclaim.claim());
    out.bytes(proclaim.value());
  }

  static Proclaim readProclaim(ByteReader in) {
    return new Proclaim(FieldCodec.electionOrSemaphoreName(in), readGrantReference(in), in.bytes());
  }

  static void write(ByteWriter out, Transfer transfer) {
    FieldCodec.write(out.u8(TRANSFER), transfer.name());
    write(out, transfer.claim());
    out.text(transfer.to());
  }

  static Transfer readTransfer(ByteReader in) {
    return new Transfer(
        FieldCodec.electionOrSemaphoreName(in), readGrantReference(in), FieldCodec.text(in));
  }

  static void write(ByteWriter out, GrantReference reference) {
    switch (reference) {
      case ByToken(long token) -> out.u8(0).varint(token);
      case ByLease(LeaseId lease) -> FieldCodec.write(out.u8(1), lease);
    }
  }

  static GrantReference readGrantReference(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 0 -> new ByToken(in.varint());
      case 1 -> new ByLease(FieldCodec.leaseId(in));
      default -> throw new Malformed("unknown reference to a grant " + tag);
    };
  }
}
