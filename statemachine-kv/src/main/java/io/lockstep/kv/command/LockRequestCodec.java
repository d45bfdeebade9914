package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link LockRequest} in acquire commands and in the waiters of snapshots. A command uses
 * the first tag that can represent all its options, so each command has one encoding.
 */
public final class LockRequestCodec {
  /** One exclusive lock, with default options. */
  static final int PLAIN = 7;

  /** One lock, election or semaphore, without a lock delay. */
  static final int ONE = 40;

  /** Several locks, without a lock delay. */
  static final int SEVERAL = 46;

  /** One or several locks, or an election, with a lock delay. */
  static final int DELAYED = 47;

  /** Precedes one of the other tags if the server confirms that the client still waits. */
  static final int CONFIRMABLE = 56;

  /** Precedes all other tags if the request has an {@link Intent}, which follows the request. */
  static final int WITH_INTENT = 108;

  private LockRequestCodec() {}

  /** Returns the oldest request format that can encode the options of this command. */
  static int formatOf(LockAcquire acquire) {
    return switch (tagOf(acquire)) {
      case PLAIN -> 1;
      case ONE -> 3;
      case SEVERAL -> 6;
      default -> 7;
    };
  }

  private static int tagOf(LockAcquire acquire) {
    LockRequest request = acquire.request();
    if (request.delayMillis() > 0) {
      return DELAYED;
    }
    if (acquire.names().size() > 1) {
      return SEVERAL;
    }
    boolean plain =
        acquire.name().kind() == LockKind.LOCK
            && acquire.queueTtlMillis() == 0
            && request.queued().equals(LockRequest.of(LockMode.EXCLUSIVE, request.owner()));
    return plain ? PLAIN : ONE;
  }

  static void write(ByteWriter out, LockAcquire acquire) {
    if (!acquire.intent().isNone()) {
      write(out.u8(WITH_INTENT), acquire.with(Intent.NONE));
      acquire.intent().write(out);
      return;
    }
    if (acquire.confirmable()) {
      out.u8(CONFIRMABLE);
    }
    int tag = tagOf(acquire);
    LockRequest request = acquire.request();
    if (tag == PLAIN) {
      out.u8(tag).bytes(acquire.name().text());
    } else {
      FieldCodec.write(out.u8(tag), acquire.name());
    }
    FieldCodec.write(out, acquire.leaseSource());
    out.text(request.owner()).varint(request.waitMillis());
    FieldCodec.write(out, acquire.server());
    out.bool(acquire.keepWaiting()).i64(acquire.nonce());
    if (tag != PLAIN) {
      out.u8(request.mode().code()).varint(acquire.queueTtlMillis());
      writeKindFields(out, acquire.name().kind(), request);
    }
    if (tag == SEVERAL || tag == DELAYED) {
      FieldCodec.writeNames(out, acquire.names().subList(1, acquire.names().size()));
    }
    if (tag == DELAYED) {
      out.varint(request.delayMillis());
    }
  }

  /** Reads what follows {@code tag}. */
  static LockAcquire read(ByteReader in, int tag) {
    return tag == WITH_INTENT
        ? readConfirmable(in, in.u8()).with(Intent.read(in))
        : readConfirmable(in, tag);
  }

  private static LockAcquire readConfirmable(ByteReader in, int tag) {
    return tag == CONFIRMABLE ? readOptions(in, in.u8()).confirmable(true) : readOptions(in, tag);
  }

  private static LockAcquire readOptions(ByteReader in, int tag) {
    if (tag != PLAIN && tag != ONE && tag != SEVERAL && tag != DELAYED) {
      throw new Malformed("command " + tag + " is not an acquire request");
    }
    LockName name = tag == PLAIN ? LockName.lock(in.bytes()) : FieldCodec.lockName(in);
    LeaseSource holder = FieldCodec.leaseSource(in);
    String owner = FieldCodec.text(in);
    long waitMillis = FieldCodec.millis(in);
    Server server = FieldCodec.server(in);
    boolean keepWaiting = in.bool();
    long nonce = in.i64();
    LockRequest request = LockRequest.of(LockMode.EXCLUSIVE, owner);
    long queueTtlMillis = 0;
    if (tag != PLAIN) {
      LockMode mode = FieldCodec.lockMode(in);
      queueTtlMillis = FieldCodec.millis(in);
      request = readKindFields(in, name.kind(), mode, owner);
    }
    List<LockName> names = new ArrayList<>(List.of(name));
    if (tag == SEVERAL || tag == DELAYED) {
      names.addAll(FieldCodec.namesAfter(in, name));
    }
    if (tag == DELAYED) {
      request = request.withDelay(FieldCodec.millis(in));
    }
    request = request.withWait(waitMillis);
    LockAcquire acquire =
        new LockAcquire(names, holder, request, queueTtlMillis, server, keepWaiting, nonce, false);
    if (tagOf(acquire) != tag || !isConsistent(acquire)) {
      throw new Malformed(
          "acquire request " + tag + " has options that do not fit its tag or kind of lock");
    }
    return acquire;
  }

  private static boolean isConsistent(LockAcquire acquire) {
    LockRequest request = acquire.request();
    boolean exclusive = request.mode() == LockMode.EXCLUSIVE;
    return switch (acquire.name().kind()) {
      case LOCK ->
          request.priority() == 0
              && request.value().isEmpty()
              && (exclusive || acquire.names().size() == 1);
      case ELECTION -> exclusive;
      case SEMAPHORE -> !exclusive && request.delayMillis() == 0;
    };
  }

  /** Writes the mode, then the fields that depend on {@code kind}, then the lock delay. */
  public static void write(ByteWriter out, LockKind kind, LockRequest request) {
    out.u8(request.mode().code());
    writeKindFields(out, kind, request);
    out.varint(request.delayMillis());
  }

  /** Reads what {@link #write(ByteWriter, LockKind, LockRequest)} wrote. */
  public static LockRequest read(ByteReader in, LockKind kind, String owner) {
    return readKindFields(in, kind, FieldCodec.lockMode(in), owner)
        .withDelay(FieldCodec.millis(in));
  }

  /** Writes the permits for a semaphore, else priority and value. */
  private static void writeKindFields(ByteWriter out, LockKind kind, LockRequest request) {
    if (kind == LockKind.SEMAPHORE) {
      FieldCodec.write(out, request.permits());
    } else {
      out.i64(request.priority()).bytes(request.value());
    }
  }

  private static LockRequest readKindFields(
      ByteReader in, LockKind kind, LockMode mode, String owner) {
    if (kind == LockKind.SEMAPHORE) {
      return new LockRequest(mode, owner, FieldCodec.permits(in), 0, 0, Bytes.EMPTY, 0);
    }
    long priority = in.i64();
    if (priority != (int) priority) {
      throw new Malformed("priority " + priority + " does not fit into 32 bits");
    }
    return new LockRequest(mode, owner, Permits.NONE, 0, 0, in.bytes(), (int) priority);
  }
}
