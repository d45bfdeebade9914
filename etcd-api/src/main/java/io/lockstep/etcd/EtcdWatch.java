package io.lockstep.etcd;

import static io.lockstep.etcd.Conversions.toByteString;
import static io.lockstep.etcd.Conversions.toKeyValue;

import io.lockstep.etcd.proto.Event;
import io.lockstep.etcd.proto.Event.EventType;
import io.lockstep.etcd.proto.KeyValue;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.watch.CallbackWatch;
import io.lockstep.frontend.watch.WatchCallback;
import io.lockstep.frontend.watch.WatchQueue;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Event.OfKey;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.service.RequestRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One watch of a {@link WatchCall}. Runs only on the call's event loop. */
final class EtcdWatch implements WatchCallback {
  private static final String TOO_LARGE =
      "etcdserver: the events of one revision exceed 2 GiB: set fragment, or omit prev_kv";

  private final WatchCall stream;
  private final EtcdCall call;
  private final EtcdStream out;
  private final long id;
  private final WatchSpec spec;

  /** The revision at which the watch was created. */
  private final long created;

  /** The revision of the last compaction before the watch was created. */
  private final long compaction;

  private @Nullable CallbackWatch watch;
  private boolean hadEvents;

  EtcdWatch(WatchCall stream, long id, WatchSpec spec, KvView view) {
    this.stream = stream;
    this.call = stream.call();
    this.out = stream.out();
    this.id = id;
    this.spec = spec;
    this.created = view.revision();
    this.compaction = view.events().etcdCompaction();
  }

  long id() {
    return id;
  }

  WatchSpec spec() {
    return spec;
  }

  /** The revision after which the events begin. */
  long after() {
    return spec.start() > 0 ? spec.start() - 1 : created;
  }

  /** Starts to send the events, in a later turn of the loop. */
  void open(WatchQueue queue) {
    watch = call.hub().watch(queue, spec.selection(), after(), this);
  }

  void cancel() {
    Objects.requireNonNull(watch).cancel();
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
    return out.full();
  }

  @Override
  public int changes(WatchStep.Changes changes) {
    List<OfKey> wanted = wanted(changes);
    if (wanted.isEmpty()) {
      return 0; // A message without events would be a progress message.
    }
    hadEvents = true;
    call.streamAccess().sendsWatch(spec.need());
    WatchCursor cursor = Objects.requireNonNull(watch).cursor();
    long bytes = 0;
    for (OfKey change : wanted) {
      bytes += change.weightBytes(spec.returnPrevious());
    }
    if (bytes > MessageParts.PART_BYTES
        || cursor.isInsideRevision()
        || isCatchingUp(changes.through())) {
      new WatchBatch(stream, this, cursor, changes).start();
      return (int) Math.min(bytes, MessageParts.PART_BYTES);
    }
    WatchResponse.Builder response = responseAt(changes.through());
    wanted.forEach(change -> response.addEvents(convert(change)));
    call.transport().send(response.build());
    return (int) bytes;
  }

  /** Whether revisions after {@code revision} existed when the watch was created. */
  boolean isCatchingUp(long revision) {
    return revision < created;
  }

  /** The events that pass the filters. */
  List<OfKey> wanted(WatchStep.Changes changes) {
    List<OfKey> wanted = new ArrayList<>();
    for (WatchStep.Frame frame : changes.frames()) {
      for (var event : frame.events()) {
        if (event instanceof OfKey change
            && (change.current() == null ? spec.deletes() : spec.puts())) {
          wanted.add(change);
        }
      }
    }
    return wanted;
  }

  /** Begins the response with the events up to {@code revision}. */
  WatchResponse.Builder responseAt(long revision) {
    stream.progress().raiseTo(revision);
    return WatchResponse.newBuilder().setHeader(call.node().header(revision)).setWatchId(id);
  }

  void cancelAsTooLarge(long revision) {
    stream.cancel(this, revision, WatchResponse.newBuilder().setCancelReason(TOO_LARGE));
  }

  Event convert(OfKey change) {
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
    // etcd reads the previous value at the revision before the event, which may be compacted.
    if (spec.returnPrevious() && before != null && change.revision() > compaction) {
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
