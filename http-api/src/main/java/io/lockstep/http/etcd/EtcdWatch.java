package io.lockstep.http.etcd;

import static io.lockstep.http.etcd.Conversions.toByteString;
import static io.lockstep.http.etcd.Conversions.toKeyValue;

import com.google.protobuf.Message;
import io.lockstep.http.etcd.proto.Event;
import io.lockstep.http.etcd.proto.Event.EventType;
import io.lockstep.http.etcd.proto.KeyValue;
import io.lockstep.http.etcd.proto.WatchResponse;
import io.lockstep.http.service.RequestRefusal;
import io.lockstep.http.watch.CallbackWatch;
import io.lockstep.http.watch.WatchCallback;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Event.OfKey;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One watch of a {@link WatchCall}. Runs only on the call's event loop. */
final class EtcdWatch implements WatchCallback {
  /** A larger message is split if the client allows fragments. */
  private static final int UNFRAGMENTED_BYTES_MAX = 1_536 << 10;

  /** A larger message is written in parts. The limit is above the size of any single event. */
  private static final int WHOLE_BYTES_MAX = 4 << 20;

  private static final String TOO_LARGE =
      "etcdserver: the events of one revision exceed 2 GiB: set fragment, or omit prev_kv";

  private final WatchCall stream;
  private final EtcdCall call;
  private final EtcdStream out;
  private final long id;
  private final WatchSpec spec;
  private @Nullable CallbackWatch watch;
  private boolean hadEvents;

  EtcdWatch(WatchCall stream, long id, WatchSpec spec) {
    this.stream = stream;
    this.call = stream.call();
    this.out = stream.out();
    this.id = id;
    this.spec = spec;
  }

  long id() {
    return id;
  }

  WatchSpec spec() {
    return spec;
  }

  /** Starts to send the events after revision {@code after}, in a later turn of the loop. */
  void open(long after) {
    watch = call.hub().watch(spec.selection(), after, this);
  }

  void cancel() {
    Objects.requireNonNull(watch).cancel();
  }

  void resume() {
    Objects.requireNonNull(watch).resume();
  }

  /** Makes the watch catch up with the current revision, even if it has no events. */
  void catchUp() {
    Objects.requireNonNull(watch).catchUp();
  }

  /**
   * The revision up to which every event of this watch was passed to the stream; negative while
   * some events are missing.
   */
  long completeRevision() {
    return Objects.requireNonNull(watch).completeRevision();
  }

  /** Whether the watch has sent events since the last call. */
  boolean takeHadEvents() {
    boolean had = hadEvents;
    hadEvents = false;
    return had;
  }

  @Override
  public void caughtUp() {
    stream.progress().check();
  }

  @Override
  public boolean full() {
    boolean full = out.full();
    if (full) {
      stream.resumeLater(this);
    }
    return full;
  }

  @Override
  public int changes(WatchStep.Changes changes) {
    List<OfKey> wanted = new ArrayList<>();
    for (WatchStep.Frame frame : changes.frames()) {
      for (var event : frame.events()) {
        if (event instanceof OfKey change
            && (change.current() == null ? spec.deletes() : spec.puts())) {
          wanted.add(change);
        }
      }
    }
    if (wanted.isEmpty()) {
      return 0; // A message without events would be a progress message.
    }
    hadEvents = true;
    return send(changes.through(), wanted);
  }

  private int send(long revision, List<OfKey> changes) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setWatchId(id);
    long wholeMax = spec.fragments() ? UNFRAGMENTED_BYTES_MAX : WHOLE_BYTES_MAX;
    long bytes = 0;
    for (OfKey change : changes) {
      Event event = convert(change);
      bytes += MessageParts.sizeOf(WatchResponse.EVENTS_FIELD_NUMBER, event);
      if (bytes <= wholeMax) {
        response.addEvents(event);
      }
    }
    if (bytes <= wholeMax) {
      return out.send(revision, response);
    }
    WatchResponse head = response.clearEvents().setHeader(call.node().header(revision)).build();
    Iterator<Event> events = changes.stream().map(this::convert).iterator();
    if (spec.fragments()) {
      out.sendEach(fragments(head, events));
    } else if (bytes + head.getSerializedSize() > Integer.MAX_VALUE) {
      stream.cancel(this, revision, WatchResponse.newBuilder().setCancelReason(TOO_LARGE));
    } else {
      out.sendInParts(new MessageParts(head, WatchResponse.EVENTS_FIELD_NUMBER, events, bytes));
    }
    return (int) wholeMax;
  }

  /** Splits the events into messages. All but the last one are marked as fragments. */
  private static Iterator<Message> fragments(WatchResponse head, Iterator<Event> events) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return events.hasNext();
      }

      @Override
      public Message next() {
        WatchResponse.Builder fragment = head.toBuilder();
        MessageParts.fill(fragment, WatchResponse.EVENTS_FIELD_NUMBER, events);
        return fragment.setFragment(events.hasNext()).build();
      }
    };
  }

  private Event convert(OfKey change) {
    Event.Builder event = Event.newBuilder();
    KeyRecord current = change.current();
    if (current == null) {
      event
          .setType(EventType.DELETE)
          .setKv(
              KeyValue.newBuilder()
                  .setKey(toByteString(change.key()))
                  .setModRevision(change.revision()));
    } else {
      event.setKv(toKeyValue(current));
    }
    KeyRecord before = change.previous();
    if (spec.returnPrevious() && before != null) {
      event.setPrevKv(toKeyValue(before));
    }
    return event.build();
  }

  /**
   * Cancels the watch, because its next revision is compacted. Tells the client the oldest revision
   * from which it can watch again. As in etcd, the header has no revision.
   */
  @Override
  public void gap(long oldestRevision) {
    long oldest = Math.max(oldestRevision, call.coordinator().view().events().etcdCompaction());
    stream.cancel(this, 0, WatchResponse.newBuilder().setCompactRevision(oldest));
  }

  @Override
  public void stopping() {
    call.refuse(EtcdError.of(RequestRefusal.SHUTTING_DOWN));
  }

  @Override
  public void diverged() {
    call.refuse(EtcdError.of(RequestRefusal.DIVERGED));
  }

  @Override
  public void abort() {
    call.cut();
  }
}
