package io.lockstep.etcd;

import io.lockstep.etcd.proto.Event;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.kv.watch.Event.OfKey;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.Invariant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * A watch response that takes several turns: large events, a large revision, or many past
 * revisions. A message begins with its size, so the batch reads its events from the history twice:
 * to measure them, and to send them. It holds only one step's events at a time. Runs as a task of
 * the watch's {@link EtcdStream}.
 */
final class WatchBatch {
  private static final int EVENTS = WatchResponse.EVENTS_FIELD_NUMBER;

  /** As in etcd. */
  private static final int REVISIONS_MAX = 1_000;

  /** A batch of this size takes no further revision. */
  private static final int BATCH_BYTES = 16 << 20;

  /** Leaves room for the largest event within gRPC's default limit for a message. */
  private static final int SMALL_BATCH_BYTES = 512 << 10;

  /** A larger message is split if the client allows fragments. */
  private static final int UNFRAGMENTED_BYTES_MAX = 1_536 << 10;

  /** The limits of a message that is built in one turn. Any single event is within them. */
  private static final int WHOLE_BYTES_MAX = 4 << 20;

  private static final int WHOLE_EVENTS_MAX = 10_000;
  private static final int WHOLE_SEARCH_BYTES_MAX = 512 << 10;

  /** A batch that should stay whole takes no further revision above this part of these limits. */
  private static final int WHOLE_SHARE = 8;

  /**
   * The work of one turn, and of converting one event, in the unit of {@link
   * WatchCursor#costBytes}.
   */
  private static final int TURN_BYTES = 64 << 10;

  private static final int EVENT_BYTES = 64;

  private final EtcdWatch watch;
  private final EtcdCall call;
  private final EtcdStream out;
  private final EventLog log;

  /** The watch's own cursor, which measures. */
  private final WatchCursor measuring;

  private final WatchCursor sending;
  private final Queue<OfKey> unsent;
  private BooleanSupplier phase = this::measure;
  private boolean more;
  private long through;
  private long lastRevision;
  private int revisions;
  private long searchBytes;
  private long bytes;

  /** The number of events that are measured and not sent. */
  private int remaining;

  /**
   * Creates a batch that begins with {@code first}, the step that {@code cursor} has just taken.
   */
  WatchBatch(WatchCall stream, EtcdWatch watch, WatchCursor cursor, WatchStep.Changes first) {
    this.watch = watch;
    this.call = stream.call();
    this.out = stream.out();
    this.log = call.coordinator().view().events();
    this.measuring = cursor;
    this.sending = cursor.copy();
    this.unsent = new ArrayDeque<>(watch.wanted(first));
    count(first);
  }

  void start() {
    // The watch can be cancelled before the batch writes, and its permission is not checked then.
    if (!call.isStillAllowed()) {
      return;
    }
    out.readsFrom(log.latest().number());
    out.enqueue(() -> {
      boolean unfinished = phase.getAsBoolean();
      if (!unfinished) {
        out.readsNoState();
      }
      return unfinished;
    });
  }

  private void count(WatchStep.Changes step) {
    more = step.more();
    through = step.through();
    for (WatchStep.Frame frame : step.frames()) {
      revisions += frame.revision() == lastRevision ? 0 : 1;
      lastRevision = frame.revision();
    }
    for (OfKey change : watch.wanted(step)) {
      bytes += MessageParts.sizeOf(EVENTS, watch.convert(change));
      remaining++;
    }
  }

  private boolean measure() {
    long workMax = work() + TURN_BYTES;
    // With a limit of one byte, a step ends after its first frame.
    while (takesMore() && measuring.next(log, 1) instanceof WatchStep.Changes step) {
      searchBytes += measuring.costBytes();
      count(step);
      if (work() >= workMax) {
        return true;
      }
    }
    return beginSending();
  }

  private long work() {
    return searchBytes + (long) EVENT_BYTES * remaining;
  }

  private boolean takesMore() {
    boolean hasRoom =
        revisions < REVISIONS_MAX
            && (call.transport().prefersWholeMessages()
                ? fitsWhole(WHOLE_SHARE)
                : bytes < batchBytes());
    return more && (measuring.isInsideRevision() || hasRoom && watch.isCatchingUp(through));
  }

  private int batchBytes() {
    return watch.spec().fragments() || call.transport().acceptsLargeMessages()
        ? BATCH_BYTES
        : SMALL_BATCH_BYTES;
  }

  private boolean fitsWhole(int share) {
    return bytes <= WHOLE_BYTES_MAX / share
        && remaining <= WHOLE_EVENTS_MAX / share
        && searchBytes <= WHOLE_SEARCH_BYTES_MAX / share;
  }

  private boolean beginSending() {
    WatchResponse head = watch.responseAt(through).build();
    long size = head.getSerializedSize() + bytes;
    if (watch.spec().fragments() && size > UNFRAGMENTED_BYTES_MAX) {
      phase = () -> sendFragment(head);
    } else if (size > Integer.MAX_VALUE) {
      watch.cancelAsTooLarge(through);
      return false;
    } else if (fitsWhole(1)
        && (call.transport().prefersWholeMessages() || bytes <= MessageParts.PART_BYTES)) {
      WatchResponse.Builder whole = head.toBuilder();
      while (remaining > 0) {
        fill(whole);
      }
      call.transport().send(whole.build());
    } else {
      out.beginParts((int) size);
      out.sendPart(head, false);
      phase = this::sendPart;
    }
    return remaining > 0;
  }

  private boolean sendFragment(WatchResponse head) {
    WatchResponse.Builder fragment = fill(head.toBuilder());
    if (fragment.getEventsCount() > 0) {
      call.transport().send(fragment.setFragment(remaining > 0).build());
    }
    return remaining > 0;
  }

  private boolean sendPart() {
    WatchResponse.Builder part = fill(WatchResponse.newBuilder());
    if (part.getEventsCount() > 0) {
      out.sendPart(part.build(), remaining == 0);
    }
    return remaining > 0;
  }

  /** Adds the events that the work of one turn finds, which may be none. */
  private WatchResponse.Builder fill(WatchResponse.Builder response) {
    int work = 0;
    while (remaining > 0 && work < TURN_BYTES) {
      if (unsent.isEmpty()) {
        Invariant.check(sending.position() < through, "the history has the measured events");
        unsent.addAll(watch.wanted((WatchStep.Changes) sending.next(log, TURN_BYTES)));
        work += sending.costBytes();
      } else {
        Event event = watch.convert(unsent.remove());
        response.addEvents(event);
        work += EVENT_BYTES + event.getSerializedSize();
        remaining--;
      }
    }
    return response;
  }
}
