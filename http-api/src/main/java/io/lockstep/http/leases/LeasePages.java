package io.lockstep.http.leases;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.lease.LeaseListing;
import io.lockstep.kv.lease.LeaseView;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/leases}: lists the live leases in creation order, with {@code mine} only those
 * that the client's user owns. The node examines a limited number of leases per page, so a page can
 * be empty even though more pages follow.
 */
public final class LeasePages {
  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;
  private static final int EXAMINED_MAX = 10_000;
  private static final int SEARCHES_MAX = 100_000;

  private final Reads reads;

  public LeasePages(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    Query query = exchange.query();
    Predicate<List<Label>> labels = LeaseLabels.filter(query.text("label"));
    int limit = (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
    LeaseId after = after(query.text("after"));
    boolean mine = query.flag("mine");
    Consistency consistency = Consistency.of(query);
    query.finish();
    exchange.refuseBody();
    Reads.Reading reading =
        (x, view) -> {
          Authorization reader = x.access().reader(view);
          String user = x.identity().user();
          show(
              x,
              view,
              mine
                  ? view.listings().leasesOf(user, after, labels, limit, EXAMINED_MAX, reader)
                  : view.leases(
                      after, labels, Math.min(limit, countedMax(reader)), EXAMINED_MAX, reader));
        };
    if (mine) {
      reads.readOwn(exchange, consistency, reading);
    } else {
      reads.read(exchange, consistency, Need.on(ObjectKind.LEASE, Verb.READ), reading);
    }
  }

  /**
   * The most leases of a page. Counting the readable keys of another user's lease takes up to one
   * search for each readable range.
   */
  private static int countedMax(@Nullable Authorization reader) {
    int ranges =
        reader == null ? 0 : reader.rights().allowedRanges(ObjectKind.KEY, Verb.READ).size();
    return Math.ceilDiv(SEARCHES_MAX, Math.max(1, ranges));
  }

  private static @Nullable LeaseId after(@Nullable String text) {
    LeaseId after = text == null ? null : LeaseId.parse(text);
    if (text != null && after == null) {
      throw Query.bad("after", "must be a lease id");
    }
    return after;
  }

  private static void show(Exchange exchange, KvView view, LeaseListing page) {
    JsonWriter json = exchange.json().begin().name("leases").beginArray();
    Authorization reader = exchange.access().reader(view);
    LeaseId next = page.next();
    int bytesMax = exchange.loop().options().sizes().pageBytesMax();
    for (Iterator<LeaseView> leases = page.items().iterator(); leases.hasNext(); ) {
      LeaseView lease = leases.next();
      LeaseLabels.write(json.begin(), lease);
      PreviewFields.write(json, view, lease.id(), reader).end();
      if (json.size() >= bytesMax && leases.hasNext()) {
        next = lease.id();
        break;
      }
    }
    json.endArray();
    if (next != null) {
      json.field("next", next.toString());
    }
    json.field("more", next != null).field("revision", view.revision()).end();
    exchange.answer(200, view.revision(), json);
  }
}
