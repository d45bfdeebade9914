package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.raft.bytes.Bytes;

/** Lists latches, once-per-period work, fences, sequences and pools of worker ids. */
public final class PrimitiveLists {
  /** An item shows only holders of worker ids below this number. */
  private static final int WORKER_IDS_SCANNED_MAX = 4_096;

  private PrimitiveLists() {}

  public static void latches(ListPage page) {
    page.write(
        page.listings.latches(page.from()),
        latch ->
            page.json
                .field("open", latch.open())
                .field("arrived", latch.arrived().size())
                .field("parties", latch.parties()));
  }

  public static void fences(ListPage page) {
    page.write(page.listings.fences(page.from()), token -> page.json.field("token", token));
  }

  public static void sequences(ListPage page) {
    page.write(
        page.listings.sequences(page.from()), sequence -> IdsResource.write(page.json, sequence));
  }

  public static void onces(ListPage page) {
    page.write(page.listings.onces(page.from()), once -> write(page, once));
  }

  public static void pools(ListPage page) {
    page.write(page.listings.pools(page.from()), pool -> write(page, pool));
  }

  private static void write(ListPage page, OncePeriods once) {
    JsonWriter json = page.json.name("holders").beginArray();
    MapCursor<Long, Bytes> periods = once.runningTokens().cursor();
    Bytes period = periods.nextValue();
    for (int shown = 0; period != null && shown < ListPage.HOLDERS_MAX; shown++) {
      OncePeriods.Claimed claim = once.running().require(period);
      json.begin().key("period", period).field("token", claim.token());
      endHolder(page, claim.lease());
      period = periods.nextValue();
    }
    json.endArray()
        .field("holder_count", once.running().size())
        .field("done_count", once.done().size());
    Long lastDone = once.doneTokens().lastKey();
    if (lastDone != null) {
      json.name("last_done").begin().key("period", once.doneTokens().require(lastDone));
      json.field("token", lastDone).end();
    }
  }

  private static void write(ListPage page, WorkerPool pool) {
    int leased = pool.slots().size() - pool.free().size() - pool.reserved().size();
    JsonWriter json = page.json.field("bits", pool.bits()).name("holders").beginArray();
    MapCursor<Integer, WorkerPool.Slot> slots = pool.slots().cursor();
    int missing = Math.min(leased, ListPage.HOLDERS_MAX);
    int scanned = 0;
    var slot = slots.next();
    for (; slot != null && missing > 0 && scanned < WORKER_IDS_SCANNED_MAX; scanned++) {
      LeaseId lease = slot.value().lease();
      if (lease != null) {
        json.begin().field("id", slot.key());
        endHolder(page, lease);
        missing--;
      }
      slot = slots.next();
    }
    page.countScanned(scanned);
    json.endArray().field("holder_count", leased).field("quarantined", pool.reserved().size());
  }

  private static void endHolder(ListPage page, LeaseId lease) {
    page.writeUser(lease);
    page.json
        .field("lease", lease.toString())
        .field("expires_in_ms", page.listings.expiresInMillis(lease))
        .end();
  }
}
