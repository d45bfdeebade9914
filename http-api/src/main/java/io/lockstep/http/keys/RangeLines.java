package io.lockstep.http.keys;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.RangePage;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Streams a range as newline-delimited JSON, one line per key. All keys are read at the same
 * revision. The last line reports the number of keys. The stream keeps a reference to the view, and
 * buffers only one chunk at a time.
 */
final class RangeLines {
  private static final int CHUNK_KEYS = 256;
  private static final int CHUNK_BYTES = 64 << 10;

  private final Exchange exchange;
  private final KvView view;
  private final KvRange.Page page;
  private final long revision;
  private final ResponseStream out;
  private long remaining;
  private long sent;
  private @Nullable Bytes after;

  RangeLines(Exchange exchange, KvView view, KvRange.Page page, boolean limited) {
    this.exchange = exchange;
    this.view = view;
    this.page = page;
    this.revision = page.at().in(view, KeyRange.prefix(page.prefix()));
    this.after = page.after();
    this.remaining = limited ? page.limit() : Long.MAX_VALUE;
    this.out = new ResponseStream(exchange, this::sendChunk);
  }

  void start() {
    out.begin(200, view.revision(), HeaderNames.NDJSON);
    out.readsFrom(
        view.revision(), () -> out.write(incompleteEnd(exchange.json(), ProblemCode.COMPACTED)));
    out.onDenied((json, reason) -> incompleteEnd(json, reason.code()));
    sendChunk();
  }

  private void sendChunk() {
    if (out.full()) {
      return;
    }
    int limit = (int) Math.min(CHUNK_KEYS, remaining);
    RangePage found = view.range(page.prefix(), after, limit, CHUNK_BYTES, revision);
    JsonWriter json = exchange.json();
    for (KeyRecord record : found.items()) {
      Keys.write(json, record);
      json.plain("\n");
      after = record.key();
    }
    long total = sent + found.items().size();
    remaining -= found.items().size();
    boolean last = !found.more() || remaining == 0;
    if (last) {
      writeEnd(json, found, total);
    }
    if (out.write(json)) {
      sent = total;
    }
    if (last) {
      out.end();
    } else {
      exchange.later(this::sendChunk);
    }
  }

  /**
   * Writes the last line of a stream that ends early, because its revision is compacted, or because
   * the client has lost its token or a permission.
   */
  private JsonWriter incompleteEnd(JsonWriter json, ProblemCode reason) {
    json.begin().field("end", false).field("sent", sent);
    return json.field("revision", revision).field("code", reason.text()).end().plain("\n");
  }

  private void writeEnd(JsonWriter json, RangePage found, long total) {
    json.begin()
        .field("end", true)
        .field("sent", total)
        .field("count", found.count())
        .field("more", found.more())
        .field("revision", revision);
    if (found.more() && after != null) {
      Keys.writeNext(json, after);
    }
    json.end().plain("\n");
  }
}
