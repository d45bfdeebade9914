package io.lockstep.http.watches;

import io.lockstep.frontend.request.Digits;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.ClusterCheck;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchFormat;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.frontend.watch.WatchInitialState;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.vertx.core.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/** {@code /v1/watch}: streams of changes. */
public final class WatchResource {
  /** Stands for a watch that begins at the current revision. */
  private static final long NOW = -1;

  private static final long REVISION_MAX = (1L << 53) - 1;

  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final Reads reads;
  private final WatchHub hub;

  public WatchResource(
      Coordinator coordinator, ClusterDirectory directory, Reads reads, WatchHub hub) {
    this.coordinator = coordinator;
    this.directory = directory;
    this.reads = reads;
    this.hub = hub;
  }

  /** After the failure of a node, thousands of watches resume at once. Renewals pass them. */
  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.runFairly(() -> open(exchange));
  }

  private void open(Exchange exchange) {
    if (!coordinator.mayServe()) {
      throw new ProblemException(Problems.of(RequestRefusal.DIVERGED));
    }
    Bytes name = Keys.of(exchange);
    Query query = exchange.query();
    boolean prefix = query.flag("prefix");
    Selection selection =
        withLease(
            SelectionParser.of(query.text("kind"), name, prefix, "kind"), query.text("lease"));
    boolean initial = query.flag("initial");
    long from = query.revision("from");
    boolean previous = query.flag("previous");
    ClusterCheck.require(exchange);
    query.finish();
    if (previous && selection.topic() != null) {
      throw Query.bad("previous", "is only for watches of keys");
    }
    if (initial && from != 0) {
      throw Query.bad("initial", "and from exclude each other: send only one");
    }
    exchange.response().varies(HeaderNames.ACCEPT);
    WatchFormat format = formatOf(exchange).withPrevious(previous);
    long after = after(exchange, from);
    if (after != NOW) {
      Runnable resume = () -> resume(exchange, format, selection, after);
      exchange
          .access()
          .whenAllowed(Needs.of(selection), () -> reads.whenReached(exchange, after, resume));
    } else {
      reads.current(
          exchange, Needs.of(selection), (x, view) -> begin(x, view, format, selection, initial));
    }
  }

  private static Selection withLease(Selection selection, @Nullable String lease) {
    if (lease == null) {
      return selection;
    }
    LeaseId id = LeaseId.parse(lease);
    if (id == null) {
      throw Query.bad("lease", "must be a lease id");
    }
    return SelectionParser.ofWorker(selection, id, error -> Query.bad("lease", error));
  }

  /** The stream format that the client accepts. */
  static WatchFormat formatOf(Exchange exchange) {
    return AcceptHeader.prefersSecond(
            exchange.list(HttpHeaders.ACCEPT), "text/event-stream", "application/x-ndjson")
        ? WatchFormat.LINES
        : WatchFormat.EVENTS;
  }

  /**
   * The revision after which the watch begins, or {@link #NOW}. The header {@code Last-Event-ID},
   * which a browser sends when it reconnects, takes precedence over the parameter {@code from}.
   */
  private static long after(Exchange exchange, long from) {
    String last = exchange.single(HeaderNames.LAST_EVENT_ID);
    if (last != null && !last.isEmpty()) {
      long revision = Digits.parse(last.trim());
      if (revision < 0 || revision > REVISION_MAX) {
        throw new ProblemException(
            Problem.of(
                    ProblemCode.BAD_HEADER,
                    "Last-Event-ID must be the id of a frame of this watch: an integer from 0 to "
                        + REVISION_MAX)
                .with("header", "Last-Event-ID"));
      }
      return revision;
    }
    return from == 0 ? NOW : from - 1;
  }

  private void resume(Exchange exchange, WatchFormat format, Selection selection, long after) {
    KvView view = coordinator.view();
    long compacted = view.events().compactedFor(selection);
    if (after < compacted) {
      throw new ProblemException(Keys.compacted(view, compacted + 1));
    }
    hub.open(exchange, format, selection, after, null);
  }

  /** The initial state of a watch of {@code selection}. */
  WatchInitialState stateOf(KvView view, Selection selection) {
    return WatchInitialState.of(view, selection, Keys::write, directory.founders());
  }

  private void begin(
      Exchange exchange, KvView view, WatchFormat format, Selection selection, boolean initial) {
    hub.open(
        exchange, format, selection, view.revision(), initial ? stateOf(view, selection) : null);
  }
}
