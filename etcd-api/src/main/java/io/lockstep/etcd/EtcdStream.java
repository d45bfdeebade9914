package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.frontend.server.ResponseStream;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The responses of a call, in order. It sends a large message in steps while the client reads it,
 * and lets the event loop serve other clients between the steps. Runs only on the call's event
 * loop.
 */
final class EtcdStream {
  private final EtcdCall call;
  private final Transport transport;
  private final Runnable drained;

  /** The unsent output. Each task writes a little, and returns whether it has more to write. */
  private final Queue<BooleanSupplier> backlog = new ArrayDeque<>(2);

  private @Nullable ResponseStream out;
  private boolean scheduled;

  /**
   * Creates a stream. It calls {@code drained} when it was {@link #full} and the client has since
   * read enough to receive more messages.
   */
  EtcdStream(EtcdCall call, Runnable drained) {
    this.call = call;
    this.transport = call.transport();
    this.drained = drained;
  }

  /** Begins the response, unless it has begun. */
  void begin(long revision) {
    if (out == null && !call.isOver()) {
      call.waitForClients();
      out = transport.begin(revision, () -> call.run(this::sendBacklog));
    }
  }

  boolean hasBegun() {
    return out != null;
  }

  /** Declares that the messages keep the state of {@code revision} in memory. */
  void readsFrom(long revision) {
    if (out != null) {
      out.readsFrom(revision, backlog::clear);
    }
  }

  /** Undoes {@link #readsFrom}. */
  void readsNoState() {
    Objects.requireNonNull(out).readsNoState();
  }

  /** Adds the header to a message, and sends it. Returns the number of bytes written now. */
  int send(long revision, Message.Builder response) {
    Message message = call.withHeader(revision, response);
    if (backlog.isEmpty()) {
      return call.isOver() ? 0 : transport.send(message);
    }
    enqueue(() -> {
      transport.send(message);
      return false;
    });
    return 0;
  }

  /** Sends one message while the client reads it. */
  void sendInParts(MessageParts parts) {
    enqueue(() -> {
      beginParts(parts.size());
      return false;
    });
    enqueue(() -> {
      sendPart(parts.next(), !parts.hasNext());
      return parts.hasNext();
    });
  }

  /** Begins a message of {@code size} bytes. Only for a task of {@link #enqueue}. */
  void beginParts(int size) {
    Objects.requireNonNull(out).beginPieces();
    transport.beginParts(size);
  }

  /** Continues the message of {@link #beginParts}. */
  void sendPart(Message part, boolean isLast) {
    transport.sendPart(part);
    if (isLast && !call.isOver()) {
      transport.endParts();
      Objects.requireNonNull(out).endPieces();
    }
  }

  /** Whether the sender must wait for the client to read. */
  boolean full() {
    return !backlog.isEmpty() || out != null && out.full();
  }

  /** Ends the call, after the messages that are not sent yet. */
  void end() {
    if (backlog.isEmpty()) {
      call.end();
    } else {
      enqueue(() -> {
        call.end();
        return false;
      });
    }
  }

  /**
   * Runs {@code task} after the earlier output, once in each turn in which the client has room,
   * until it returns false. The stream is {@link #full} until then.
   */
  void enqueue(BooleanSupplier task) {
    backlog.add(task);
    schedule();
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      call.later(() -> {
        scheduled = false;
        sendBacklog();
      });
    }
  }

  private void sendBacklog() {
    if (out == null || out.full()) {
      return;
    }
    if (!backlog.isEmpty() && !backlog.element().getAsBoolean()) {
      backlog.remove();
    }
    if (!backlog.isEmpty()) {
      schedule();
    } else if (!call.isOver()) {
      drained.run();
    }
  }
}
