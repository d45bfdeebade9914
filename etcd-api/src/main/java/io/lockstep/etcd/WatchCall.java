package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.watch.WatchQueue;
import io.lockstep.kv.KvView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A stream with the events of any number of watches, each with an id. It handles the client's
 * requests in order, in batches: one linearizable read precedes all requests of a batch. Runs only
 * on the call's event loop.
 */
final class WatchCall implements RequestStream {
  /** The watch id of a message that belongs to no watch. */
  static final long NO_WATCH = -1;

  /** The call reads no more requests while this many wait. */
  private static final int WAITING_MAX = 64;

  /** The call also reads no more requests while the waiting ones have this many bytes. */
  private static final int WAITING_BYTES_MAX = 8 << 10;

  private static final String FORBIDDEN =
      "rpc error: code = PermissionDenied desc = " + EtcdError.FORBIDDEN.message();
  private static final String EXHAUSTED = "rpc error: code = ResourceExhausted desc = ";

  private sealed interface Request {
    record Create(WatchSpec spec) implements Request {}

    record Invalid(String reason) implements Request {}

    record Cancel(long id) implements Request {}

    record Progress() implements Request {}

    /** The client has sent its last request. */
    record End() implements Request {}
  }

  private final EtcdCall call;
  private final EtcdStream out;
  private final TreeMap<Long, EtcdWatch> watches = new TreeMap<>();
  private final WatchQueue queue;
  private final WatchProgress progress;
  private final List<Request> waiting = new ArrayList<>();
  private int waitingBytes;
  private boolean handling;
  private boolean anyRefused;
  private long nextId;

  /** The memory of the open watches. */
  private long weightBytes;

  WatchCall(EtcdCall call) {
    this.call = call;
    this.out = new EtcdStream(call, this::drained);
    this.queue = new WatchQueue(call.hub());
    this.progress = new WatchProgress(call, out, queue, watches);
  }

  @Override
  public void accept(Message message) {
    WatchRequest request = (WatchRequest) message;
    waitingBytes += request.getCreateRequest().getSerializedSize();
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> add(read(request.getCreateRequest()));
      case CANCEL_REQUEST -> add(new Request.Cancel(request.getCancelRequest().getWatchId()));
      case PROGRESS_REQUEST -> add(new Request.Progress());
      case REQUESTUNION_NOT_SET -> {}
    }
  }

  /** An invalid request fails a new stream. On a running one, it must not end other watches. */
  private Request read(WatchCreateRequest create) {
    if (create.getStartRevision() < 0) {
      return new Request.Invalid(EtcdError.COMPACTED.message());
    }
    try {
      return new Request.Create(WatchSpec.of(create));
    } catch (EtcdException e) {
      if (!out.hasBegun()) {
        throw e;
      }
      return new Request.Invalid(e.error().message());
    }
  }

  @Override
  public void end() {
    add(new Request.End());
  }

  private void add(Request request) {
    waiting.add(request);
    if (waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_BYTES_MAX) {
      call.transport().pauseRequests();
    }
    scheduleBatch();
  }

  /** Starts the next batch in a later turn, so that it has all requests that arrive together. */
  private void scheduleBatch() {
    if (!handling && !waiting.isEmpty() && !out.full()) {
      handling = true;
      call.later(this::startBatch);
    }
  }

  private void startBatch() {
    List<Request> batch = List.copyOf(waiting);
    waiting.clear();
    waitingBytes = 0;
    call.restartTimeout();
    if (!out.hasBegun()) {
      call.readOwn(view -> handle(batch, view));
    } else if (batch.stream().anyMatch(WatchCall::needsRead)) {
      call.readPublic(view -> handle(batch, view));
    } else {
      handle(batch, call.coordinator().view());
    }
    if (!call.isOver()) {
      call.transport().resumeRequests();
    }
  }

  private static boolean needsRead(Request request) {
    return request instanceof Request.Create || request instanceof Request.Progress;
  }

  private void handle(List<Request> batch, KvView view) {
    Set<Request> forbidden = forbidden(batch, view);
    anyRefused |=
        !forbidden.isEmpty() || batch.stream().anyMatch(Request.Invalid.class::isInstance);
    if (!out.hasBegun()) {
      call.onEnd(() -> call.hub().inSteps(this::removeFirst));
      out.begin(view.revision());
    }
    for (Request request : batch) {
      if (call.isOver()) {
        return;
      }
      switch (request) {
        case Request.Create create when forbidden.contains(create) -> refuse(view, FORBIDDEN);
        case Request.Create(WatchSpec spec) -> create(spec, view);
        case Request.Invalid(String reason) -> refuse(view, reason);
        case Request.Cancel(long id) -> cancel(id, view);
        case Request.Progress _ -> progress.request(view.revision());
        case Request.End _ -> {
          if (anyRefused && watches.isEmpty()) {
            out.end(); // Some clients ignore the field "canceled", and would wait for ever.
          }
        }
      }
    }
    handling = false;
    scheduleBatch();
  }

  /** The watches that the client may not create. Throws if it has no valid credentials. */
  private Set<Request> forbidden(List<Request> batch, KvView view) {
    Set<Request> forbidden = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Request request : batch) {
      if (request instanceof Request.Create(WatchSpec spec)
          && !call.streamAccess().admitsWatch(view, spec.need())) {
        forbidden.add(request);
      }
    }
    return forbidden;
  }

  private void create(WatchSpec spec, KvView view) {
    String refusal = null;
    if (spec.hasEmptyRange()) {
      refusal = "mvcc: watcher range is empty";
    } else if (spec.id() != 0 && watches.containsKey(spec.id())) {
      refusal = "mvcc: duplicate watch ID provided on the WatchStream";
    } else {
      refusal = reserve(spec);
    }
    if (refusal != null) {
      call.streamAccess().watchEnded(spec.need());
      refuse(view, refusal);
      return;
    }
    weightBytes += spec.weightBytes();
    long id = spec.id() == 0 ? freeId() : spec.id();
    EtcdWatch watch = new EtcdWatch(this, id, spec, view);
    watches.put(id, watch);
    watch.open(queue);
    progress.add(watch);
    out.send(view.revision(), WatchResponse.newBuilder().setWatchId(id).setCreated(true));
    if (spec.start() > 0 && spec.start() < view.events().etcdCompaction()) {
      watch.gap(view.events().oldestForEtcd());
    }
  }

  /** Counts a watch against its user's quota and the memory. Returns the refusal, or null. */
  private @Nullable String reserve(WatchSpec spec) {
    try {
      call.quota().openWatches(1);
    } catch (ProblemException e) {
      anyRefused = true;
      return EXHAUSTED + EtcdError.of(e.problem()).message();
    }
    if (call.memory().resizeWatches(weightBytes, weightBytes + spec.weightBytes())) {
      return null;
    }
    call.quota().closeWatch();
    return EXHAUSTED + EtcdError.TOO_MANY_REQUESTS.message();
  }

  private void refuse(KvView view, String reason) {
    out.send(
        view.revision(),
        WatchResponse.newBuilder()
            .setWatchId(NO_WATCH)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason));
  }

  private long freeId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id, KvView view) {
    EtcdWatch watch = watches.get(id);
    if (watch != null) {
      cancel(watch, view.revision(), WatchResponse.newBuilder());
    }
  }

  /** Ends a watch, and sends {@code response} as its last message. */
  void cancel(EtcdWatch watch, long revision, WatchResponse.Builder response) {
    if (!watch.equals(watches.get(watch.id()))) {
      return; // The client has canceled it during its last batch.
    }
    remove(watch);
    call.streamAccess().watchEnded(watch.spec().need());
    out.send(revision, response.setWatchId(watch.id()).setCanceled(true));
    progress.check();
  }

  /** Removes one watch after the end of the call. Returns whether more are left. */
  private boolean removeFirst() {
    if (!watches.isEmpty()) {
      remove(watches.firstEntry().getValue());
    }
    return !watches.isEmpty();
  }

  private void remove(EtcdWatch watch) {
    watches.remove(watch.id());
    progress.remove(watch);
    watch.cancel();
    call.quota().closeWatch();
    long remaining = weightBytes - watch.spec().weightBytes();
    call.memory().resizeWatches(weightBytes, remaining);
    weightBytes = remaining;
  }

  EtcdCall call() {
    return call;
  }

  EtcdStream out() {
    return out;
  }

  WatchProgress progress() {
    return progress;
  }

  private void drained() {
    queue.resume();
    progress.check();
    scheduleBatch();
  }
}
