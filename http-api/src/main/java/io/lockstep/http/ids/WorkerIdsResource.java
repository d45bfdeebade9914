package io.lockstep.http.ids;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.resource.NameRemoval;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/worker-ids/{pool}}: a POST with {@code :lease} leases a free number of the pool, and a
 * DELETE removes the pool.
 */
public final class WorkerIdsResource {
  /** An item of the list shows only holders of worker ids below this number. */
  private static final int WORKER_IDS_SCANNED_MAX = 4_096;

  private final Coordinator coordinator;
  private final Mutations mutations;

  public WorkerIdsResource(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  /** Writes a page of {@code GET /v1/worker-ids}. */
  public static void list(ListPage page) {
    page.write(page.listings::pools, pool -> writeItem(page, pool));
  }

  private static void writeItem(ListPage page, WorkerPool pool) {
    int leased = pool.slots().size() - pool.free().size() - pool.reserved().size();
    JsonWriter json = page.json.field("bits", pool.bits());
    IdLayout layout = pool.layout();
    if (layout != null) {
      json.field("epoch_ms", layout.epochMillis()).field("counter_bits", layout.counterBits());
    }
    json.name("holders").beginArray();

    int missing = Math.min(leased, ListPage.HOLDERS_MAX);
    int scanned = 0;
    for (var slot : pool.slots()) {
      if (missing <= 0 || scanned == WORKER_IDS_SCANNED_MAX) {
        break;
      }
      LeaseId lease = slot.value().lease();
      if (lease != null) {
        json.begin().field("id", slot.key());
        page.endHolder(lease);
        missing--;
      }
      scanned++;
    }
    page.countScanned(scanned);
    json.endArray().field("holder_count", leased).field("quarantined", pool.reserved().size());
  }

  public void remove(Exchange exchange) {
    NameRemoval.serve(exchange, mutations, Command.RemovePool::new);
  }

  public void lease(Exchange exchange) {
    Bytes pool = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      int bits = bits(json);
      long ttl = TimeToLive.of(json, TimeToLive.TTL_MILLIS_DEFAULT);
      IdLayout layout = layout(json);
      json.finish();
      // A pool of a lower level cannot store a layout. That must not stop a generator.
      IdLayout stored = coordinator.view().level() >= Level.ELEVENTH ? layout : null;
      mutations.submit(
          exchange,
          new Command.LeaseWorkerId(
              pool, bits, ttl, coordinator.nonce(), /* wallMillis= */ 0, stored),
          json,
          this::leased);
    });
  }

  private static @Nullable IdLayout layout(JsonBody json) {
    if (!json.has("epoch_ms") && !json.has("counter_bits")) {
      json.integer("epoch_ms", 0); // Both may be null.
      json.integer("counter_bits", 0);
      return null;
    }
    return new IdLayout(
        json.integer("epoch_ms"), json.numberIn("counter_bits", 0, IdLayout.COUNTER_BITS_MAX));
  }

  private static int bits(JsonBody json) {
    long bits = json.number("bits", 1);
    if (bits > Limits.WORKER_ID_BITS_MAX) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, "bits must be at most " + Limits.WORKER_ID_BITS_MAX)
              .with("field", "bits")
              .with("limit", Limits.WORKER_ID_BITS_MAX));
    }
    return (int) bits;
  }

  private void leased(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.WorkerLeased leased = Mutations.expect(Result.WorkerLeased.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("id", leased.number())
            .field("min_timestamp_ms", leased.minTimestampMillis())
            .field("lease", leased.lease().toString());
    LeaseFields.write(
        exchange, json, leased.ttlMillis(), leased.expiresInMillis(), leased.maxTimestampMillis());
    exchange.answer(200, applied.revision(), json.end());
  }
}
