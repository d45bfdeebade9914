package io.lockstep.http.watches;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.ClusterCheck;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchFormat;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.frontend.watch.WatchInitialState;
import io.lockstep.frontend.watch.WatchRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code POST /v1/watch}: several watches on one stream, each with an id. {@code GET} on the same
 * path is a single watch.
 */
public final class MultiWatchResource {
  /** The maximum number of watches on one stream. */
  public static final int WATCHES_MAX = 1_000;

  private static final int ID_CHARACTERS_MAX = 128;

  private final Coordinator coordinator;
  private final Reads reads;
  private final WatchHub hub;
  private final WatchResource singleWatch;

  public MultiWatchResource(
      Coordinator coordinator, Reads reads, WatchHub hub, WatchResource singleWatch) {
    this.coordinator = coordinator;
    this.reads = reads;
    this.hub = hub;
    this.singleWatch = singleWatch;
  }

  /**
   * One requested watch.
   *
   * @param from the first revision; 0 for changes from now on
   */
  private record Requested(
      String id, Selection selection, long from, boolean initial, boolean previous) {}

  public void serve(Exchange exchange) {
    ClusterCheck.require(exchange);
    exchange.query().finish();
    WatchFormat format = WatchResource.formatOf(exchange);
    if (!coordinator.mayServe()) {
      throw new ProblemException(Problems.of(RequestRefusal.DIVERGED));
    }
    exchange.body(body -> exchange.runFairly(() -> begin(exchange, format, body)));
  }

  private void begin(Exchange exchange, WatchFormat format, Bytes body) {
    exchange.response().varies(HeaderNames.ACCEPT);
    List<Requested> requests = parse(JsonBody.parse(body));
    exchange.serverContext().requestMemory().moveToWatches(exchange);
    List<Need> needs = requests.stream().map(request -> Needs.of(request.selection())).toList();
    long latest = requests.stream().mapToLong(Requested::from).max().orElseThrow() - 1;
    if (requests.stream().allMatch(request -> request.from() > 0)) {
      Runnable open = () -> open(exchange, format, coordinator.view(), requests);
      whenAllowed(exchange, needs.iterator(), () -> reads.whenReached(exchange, latest, open));
    } else {
      reads.readOwn(
          exchange,
          new Consistency.Linearizable(),
          (x, view) -> {
            needs.forEach(need -> x.access().require(view, new AccessCheck.ForNeed(need)));
            reads.whenReached(x, latest, () -> open(x, format, view, requests));
          });
    }
  }

  /**
   * Loops while the checks pass at once, because a recursion over all needs overflows the stack.
   */
  private static void whenAllowed(Exchange exchange, Iterator<Need> needs, Runnable then) {
    while (needs.hasNext()) {
      // The callback and this loop both set the flag. The second one to do so continues.
      AtomicBoolean reached = new AtomicBoolean();
      exchange
          .access()
          .whenAllowed(
              needs.next(),
              () -> {
                if (reached.getAndSet(true)) {
                  whenAllowed(exchange, needs, then);
                }
              });
      if (!reached.getAndSet(true)) {
        return;
      }
    }
    then.run();
  }

  private void open(Exchange exchange, WatchFormat format, KvView view, List<Requested> requests) {
    List<WatchRequest> watches = new ArrayList<>(requests.size());
    for (Requested request : requests) {
      WatchInitialState state =
          request.initial() ? singleWatch.stateOf(view, request.selection()) : null;
      long after = request.from() == 0 ? view.revision() : request.from() - 1;
      watches.add(
          new WatchRequest(request.id(), request.selection(), after, state, request.previous()));
    }
    hub.open(exchange, format, view.revision(), watches);
  }

  private static List<Requested> parse(JsonBody json) {
    List<JsonBody> items = json.objects("watches", WATCHES_MAX);
    json.finish();
    if (items == null || items.isEmpty()) {
      throw FieldProblems.missing("watches");
    }
    List<Requested> requests = new ArrayList<>(items.size());
    Set<String> ids = new HashSet<>();
    for (JsonBody item : items) {
      Requested request = parseOne(item);
      if (!ids.add(request.id())) {
        throw item.refuse("id", "is used by another watch too");
      }
      requests.add(request);
    }
    return requests;
  }

  private static Requested parseOne(JsonBody item) {
    String id = item.text("id");
    if (id == null || id.isEmpty() || id.length() > ID_CHARACTERS_MAX) {
      throw item.refuse("id", "must be a string of 1 to " + ID_CHARACTERS_MAX + " characters");
    }
    String kind = item.text("kind");
    boolean ofKeys = kind == null || kind.equals("key");
    String nameField = ofKeys ? "key" : "name";
    Bytes name = item.bytes(nameField, nameField + "_b64");
    Bytes prefix = item.bytes("prefix", "prefix_b64");
    if ((name == null) == (prefix == null)) {
      throw item.refuse(nameField, "or field 'prefix' is required, but not both");
    }
    Selection selection =
        prefix == null
            ? SelectionParser.of(kind, Objects.requireNonNull(name), false, "kind")
            : SelectionParser.of(kind, prefix, true, "kind");
    if (item.text("lease") != null) {
      selection =
          SelectionParser.ofWorker(
              selection, item.lease("lease"), error -> item.refuse("lease", error));
    }
    long from = item.number("from", 1, /* absent= */ 0);
    boolean initial = item.bool("initial", false);
    boolean previous = item.bool("previous", false);
    item.finish();
    if (previous && !ofKeys) {
      throw item.refuse("previous", "is only for watches of keys");
    }
    if (initial && from != 0) {
      throw item.refuse("initial", "and field 'from' exclude each other");
    }
    return new Requested(id, selection, from, initial, previous);
  }
}
