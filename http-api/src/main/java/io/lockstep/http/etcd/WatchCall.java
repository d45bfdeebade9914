package io.lockstep.http.etcd;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.service.RequestRefusal;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * A stream with the events of one or more watches, each with an id. Ends when its client
 * disconnects. Runs only on the request's event loop.
 */
final class WatchCall {
  /** The smallest key. As in etcd, a watch without a key starts there. */
  private static final Bytes SMALLEST_KEY = Bytes.wrap(new byte[1]);

  private static final List<String> FILTERS = List.of("NOPUT", "NODELETE");

  /** The watch id of a message that belongs to no watch. */
  private static final long NO_WATCH = -1;

  private static final String FORBIDDEN =
      "rpc error: code = PermissionDenied desc = " + EtcdError.FORBIDDEN.message();

  private final EtcdCall call;

  private final EtcdStream out;
  private final TreeMap<Long, EtcdWatch> watches = new TreeMap<>();
  private long nextId;
  private int progressRequests;
  private boolean done;

  private WatchCall(EtcdCall call) {
    this.call = call;
    this.out = new EtcdStream(call, this::drained);
  }

  /** Serves the requests in the body. A client cannot send more of them later. */
  static void serve(EtcdCall call, List<ProtoJson> messages) {
    List<WatchRequest> requests = messages.stream().map(WatchCall::parse).toList();
    call.exchange().serverContext().requestMemory().moveToWatches(call.exchange());
    call.read(List.of(), view -> new WatchCall(call).start(requests, view));
  }

  private sealed interface WatchRequest {
    record Create(
        KeyRange range, long start, long id, boolean returnPrevious, List<Integer> filters)
        implements WatchRequest {}

    record Cancel(long id) implements WatchRequest {}

    record Progress() implements WatchRequest {}

    record Nothing() implements WatchRequest {}
  }

  private static WatchRequest parse(ProtoJson message) {
    ProtoJson create = message.message("create_request");
    ProtoJson cancel = message.message("cancel_request");
    if (create != null) {
      Bytes key = create.bytes("key");
      return new WatchRequest.Create(
          EtcdRange.range(key.isEmpty() ? SMALLEST_KEY : key, create.bytes("range_end")),
          create.number("start_revision"),
          create.number("watch_id"),
          create.flag("prev_kv"),
          create.enumIndexes("filters", FILTERS));
    }
    if (cancel != null) {
      return new WatchRequest.Cancel(cancel.number("watch_id"));
    }
    return message.has("progress_request")
        ? new WatchRequest.Progress()
        : new WatchRequest.Nothing();
  }

  private void start(List<WatchRequest> requests, KvView view) {
    Set<WatchRequest> forbidden = forbidden(requests, view);
    call.exchange().onDisconnect(this::cancelAll);
    call.exchange().waitForClients();
    out.begin(view.revision());
    for (WatchRequest request : requests) {
      switch (request) {
        case WatchRequest.Create create when forbidden.contains(create) -> refuse(view, FORBIDDEN);
        case WatchRequest.Create create -> create(create, view);
        case WatchRequest.Cancel(long id) -> {
          EtcdWatch watch = watches.remove(id);
          if (watch != null) {
            watch.cancel();
            send(message(view.revision(), id).field("canceled", true));
            answerProgress();
          }
        }
        case WatchRequest.Progress progress -> {
          progressRequests++;
          answerProgress();
        }
        case WatchRequest.Nothing nothing -> {}
      }
    }
    if (!forbidden.isEmpty() && watches.isEmpty()) {
      out.end(); // Some clients ignore the field "canceled", and would wait for ever.
    }
  }

  /** The watches that the client may not create. Throws if it has no valid credentials. */
  private Set<WatchRequest> forbidden(List<WatchRequest> requests, KvView view) {
    Set<WatchRequest> forbidden = Collections.newSetFromMap(new IdentityHashMap<>());
    for (WatchRequest request : requests) {
      if (request instanceof WatchRequest.Create create) {
        Need need = new Need.OnRange(ObjectKind.KEY, Verb.READ, create.range());
        if (!call.exchange().access().admitsPart(view, need)) {
          forbidden.add(create);
        }
      }
    }
    return forbidden;
  }

  /**
   * Answers the pending progress requests, unless a watch still has unsent events. The answer
   * contains a revision, and promises that every event up to this revision was sent.
   */
  void answerProgress() {
    if (progressRequests == 0) {
      return;
    }
    long complete = call.coordinator().view().revision();
    for (EtcdWatch watch : watches.values()) {
      complete = Math.min(complete, watch.completeRevision());
    }
    if (complete >= 0) {
      for (; progressRequests > 0; progressRequests--) {
        send(message(complete, NO_WATCH));
      }
    }
  }

  private void create(WatchRequest.Create create, KvView view) {
    Bytes end = create.range().end();
    if (end != null && end.compareTo(create.range().from()) <= 0) {
      refuse(view, "mvcc: watcher range is empty");
    } else if (create.id() != 0 && watches.containsKey(create.id())) {
      refuse(view, "mvcc: duplicate watch ID provided on the WatchStream");
    } else {
      long id = create.id() == 0 ? freeId() : create.id();
      JsonWriter json = message(view.revision(), id);
      json.field("created", true);
      send(json);
      EtcdWatch watch = new EtcdWatch(this, id, create.returnPrevious(), create.filters());
      watches.put(id, watch);
      long start = create.start() > 0 ? create.start() : view.revision() + 1;
      watch.open(call.hub(), selection(create.range()), start - 1);
    }
  }

  private void refuse(KvView view, String reason) {
    JsonWriter json = message(view.revision(), NO_WATCH);
    json.field("created", true).field("canceled", true).field("cancel_reason", reason);
    send(json);
  }

  private long freeId() {
    while (watches.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /**
   * Returns the most specific selection for {@code range}, because more specific selections are
   * faster to match.
   */
  private static Selection selection(KeyRange range) {
    if (range.equals(KeyRange.of(range.from()))) {
      return new Selection.OneKey(range.from());
    }
    if (range.equals(KeyRange.prefix(range.from()))) {
      return new Selection.KeyPrefix(range.from());
    }
    return new Selection.KeysIn(range);
  }

  EtcdCall call() {
    return call;
  }

  /** Starts a message of a watch. The header has no revision if {@code revision} is 0. */
  JsonWriter message(long revision, long id) {
    JsonWriter json = out.message(revision);
    ProtoJsonWriter.number(json, "watch_id", id);
    return json;
  }

  /** Sends a message. Returns its size in bytes. */
  int send(JsonWriter json) {
    return out.send(json);
  }

  boolean full() {
    return out.full();
  }

  void remove(long id) {
    watches.remove(id);
  }

  /** Ends all watches with an error. */
  void fail(RequestRefusal refusal) {
    if (!done) {
      cancelAll();
      out.fail(EtcdError.of(refusal));
    }
  }

  private void drained() {
    List.copyOf(watches.values()).forEach(EtcdWatch::resume);
  }

  private void cancelAll() {
    done = true;
    List.copyOf(watches.values()).forEach(EtcdWatch::cancel);
    watches.clear();
  }
}
