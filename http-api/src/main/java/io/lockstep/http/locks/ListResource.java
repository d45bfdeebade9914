package io.lockstep.http.locks;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists the objects of one kind by name, such as {@code GET /v1/elections}. */
public final class ListResource {
  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;

  private final Reads reads;
  private final ObjectKind kind;

  /** Reads the filters of a request, and returns the writer of its page. */
  private final Function<Query, Consumer<ListPage>> list;

  public ListResource(Reads reads, ObjectKind kind, Function<Query, Consumer<ListPage>> list) {
    this.reads = reads;
    this.kind = kind;
    this.list = list;
  }

  public static ListResource of(Reads reads, LockKind kind) {
    return new ListResource(reads, ObjectKind.of(kind), query -> LockList.of(kind, query));
  }

  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    exchange.refuseBody();
    Query query = exchange.query();
    Consumer<ListPage> writer = list.apply(query);
    LockList sorted = writer instanceof LockList locks && locks.sort() != null ? locks : null;
    ListPage.Range range = range(query, sorted != null);
    Consistency consistency = Consistency.of(query);
    query.finish();
    Keys.requireNamePrefix(range.prefix());
    boolean stale = consistency instanceof Consistency.Stale;
    reads.read(
        exchange,
        consistency,
        checkOf(range.prefix()),
        (x, view) -> {
          if (sorted == null) {
            answer(x, view, stale, range, writer);
          } else {
            new LockRanking(sorted, view.listings(), range, VisibleNames.of(x, view))
                .scan(
                    x,
                    (first, count) ->
                        answer(
                            x, view, stale, range, page -> sorted.writeSorted(page, first, count)));
          }
        });
  }

  /** A list without a prefix shows the objects that the client may read. */
  private AccessCheck checkOf(Bytes prefix) {
    return prefix.isEmpty()
        ? new AccessCheck.ForAnyName(kind)
        : new AccessCheck.ForNeed(new Need.OnRange(kind, Verb.READ, KeyRange.prefix(prefix)));
  }

  private void answer(
      Exchange exchange,
      KvView view,
      boolean stale,
      ListPage.Range range,
      Consumer<ListPage> writer) {
    JsonWriter json = exchange.json().begin();
    int bytesMax = exchange.loop().options().sizes().pageBytesMax();
    VisibleNames visible = VisibleNames.of(exchange, view);
    writer.accept(
        new ListPage(
            json, view, stale, range, bytesMax, from -> visible.firstReadable(kind, from)));
    exchange.answer(200, view.revision(), json.field("revision", view.revision()).end());
  }

  private static ListPage.Range range(Query query, boolean sorted) {
    Bytes prefix = query.bytes("prefix");
    Bytes after = query.bytes("after");
    if (sorted && after != null) {
      throw Query.bad("after", "needs the order of the names: omit sort, or raise limit");
    }
    return new ListPage.Range(
        prefix == null ? Bytes.EMPTY : prefix,
        after == null ? null : PageCursor.keyOf(after),
        (int) query.number("limit", 1, sorted ? LockRanking.LIMIT_MAX : LIMIT_MAX, LIMIT_DEFAULT));
  }
}
