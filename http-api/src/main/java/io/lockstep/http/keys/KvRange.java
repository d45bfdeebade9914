package io.lockstep.http.keys;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeyListing;
import io.lockstep.kv.key.RangePage;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/kv/{prefix}?prefix} and {@code ?keys}: reads a page of keys at one revision. */
final class KvRange {
  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;

  private final Reads reads;

  KvRange(Reads reads) {
    this.reads = reads;
  }

  /**
   * The page that a client requests.
   *
   * @param delimiter groups the keys that are equal up to this delimiter, as directories group
   *     files; null for no grouping
   * @param after the last key of the previous page; null for the first page
   */
  record Page(
      Bytes prefix, @Nullable Bytes delimiter, @Nullable Bytes after, int limit, PastRevision at) {}

  /** Whether a request reads a range, not one key. */
  static boolean isRequested(Query query) {
    boolean prefix = query.flag("prefix");
    return query.flag("keys") || prefix;
  }

  void serve(Exchange exchange, Bytes prefix) {
    Query query = exchange.query();
    boolean keysOnly = query.flag("keys");
    Page page =
        new Page(
            prefix,
            keysOnly ? query.bytes("delimiter") : null,
            after(query, prefix),
            (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT),
            PastRevision.of(exchange));
    Consistency consistency = Consistency.of(query);
    query.finish();
    Keys.requirePrefix(prefix);
    consistency.requireReaches(page.at().revision());
    exchange.response().varies(HeaderNames.ACCEPT);
    Need need = new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(prefix));
    if (keysOnly) {
      exchange.record().variant("keys");
      AcceptHeader.json(exchange);
      reads.read(
          exchange, consistency, page.at().revision(), need, (x, view) -> list(x, view, page));
      return;
    }
    exchange.record().variant("prefix");
    boolean asLines =
        AcceptHeader.prefersSecond(
                exchange.list(HttpHeaders.ACCEPT), "application/json", "application/x-ndjson")
            && exchange.method().equals("GET");
    boolean limited = query.has("limit");
    reads.read(
        exchange,
        consistency,
        page.at().revision(),
        need,
        (x, view) -> {
          if (asLines) {
            new RangeLines(x, view, page, limited).start();
          } else {
            range(x, view, page);
          }
        });
  }

  private static @Nullable Bytes after(Query query, Bytes prefix) {
    Bytes cursor = query.bytes("after");
    Bytes encoded = query.base64("after_b64");
    if (cursor == null) {
      return encoded == null ? null : keyOrCursor(encoded, prefix);
    }
    Bytes key = PageCursor.keyOf(cursor);
    if (encoded != null && !encoded.equals(key) && !keyOrCursor(encoded, prefix).equals(key)) {
      throw Query.bad("after_b64", "and after name different keys: send only one of them");
    }
    return key;
  }

  /**
   * Reads {@code after_b64}, which holds either a key or the field {@code next}. A key may look
   * like a cursor, but a cursor of this range always names a key with its prefix.
   */
  private static Bytes keyOrCursor(Bytes given, Bytes prefix) {
    Bytes key = PageCursor.keyOf(given);
    return key.startsWith(prefix) ? key : given;
  }

  private static void range(Exchange exchange, KvView view, Page page) {
    long revision = page.at().in(view, KeyRange.prefix(page.prefix()));
    int bytesMax = exchange.loop().options().sizes().pageBytesMax();
    RangePage found = view.range(page.prefix(), page.after(), page.limit(), bytesMax, revision);
    JsonWriter json = exchange.json().begin().name("items").beginArray();
    for (KeyRecord record : found.items()) {
      Keys.write(json, record);
    }
    json.endArray().field("count", found.count());
    if (found.more()) {
      Keys.writeNext(json, lastOf(found.items()));
    }
    json.field("more", found.more()).field("revision", revision).end();
    exchange.answer(200, view.revision(), json);
  }

  private static Bytes lastOf(List<KeyRecord> items) {
    return items.getLast().key();
  }

  private static void list(Exchange exchange, KvView view, Page page) {
    long revision = page.at().in(view, KeyRange.prefix(page.prefix()));
    Bytes delimiter = page.delimiter() == null ? Bytes.EMPTY : page.delimiter();
    int bytesMax = exchange.loop().options().sizes().pageBytesMax();
    KeyListing listing =
        view.list(page.prefix(), delimiter, page.after(), page.limit(), bytesMax, revision);
    JsonWriter json = exchange.json().begin().name("keys").beginArray();
    for (Bytes key : listing.keys()) {
      Keys.writeElement(json, key);
    }
    json.endArray().name("prefixes").beginArray();
    for (Bytes prefix : listing.prefixes()) {
      Keys.writeElement(json, prefix);
    }
    json.endArray();
    Bytes next = listing.next();
    if (next != null) {
      Keys.writeNext(json, next);
    }
    json.field("more", next != null).field("revision", revision).end();
    exchange.answer(200, view.revision(), json);
  }
}
