package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.PageCursor;
import io.lockstep.kv.KvView;
import io.lockstep.kv.Listings;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.raft.bytes.Bytes;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes one page of a list of named objects. This runs on an event loop, so a page ends after a
 * bounded number of scanned entries and written bytes. It can be empty although more pages follow.
 */
public final class ListPage {
  /** An item shows at most this many holders. */
  public static final int HOLDERS_MAX = 100;

  private static final int SCANNED_MAX = 10_000;

  /**
   * The part of a list that a client requests.
   *
   * @param after the last name that the previous page has scanned; null for the first page
   */
  public record Range(Bytes prefix, @Nullable Bytes after, int limit) {
    public Bytes from() {
      return after == null || after.compareTo(prefix) < 0
          ? prefix
          : Bytes.wrap(Arrays.copyOf(after.toArray(), after.length() + 1));
    }
  }

  public final JsonWriter json;
  public final KvView view;
  public final Listings listings;

  /** Whether the client accepts a state of any age. */
  final boolean stale;

  private final Range range;
  private final int bytesMax;
  private final Function<Bytes, @Nullable Bytes> firstReadable;
  private int scanned;

  /**
   * Begins a page.
   *
   * @param firstReadable the least name from the given one on that the client may read, or null
   */
  ListPage(
      JsonWriter json,
      KvView view,
      boolean stale,
      Range range,
      int bytesMax,
      Function<Bytes, @Nullable Bytes> firstReadable) {
    this.firstReadable = firstReadable;
    this.json = json;
    this.view = view;
    this.listings = view.listings();
    this.stale = stale;
    this.range = range;
    this.bytesMax = bytesMax;
  }

  /** Writes a page of a table whose keys are the names, without a filter. */
  public <V> void write(Function<Bytes, MapEntries<Bytes, V>> startingAt, Consumer<V> fields) {
    write(startingAt, name -> name, value -> true, fields);
  }

  /**
   * Writes {@code items}, {@code next} and {@code more} into the open object.
   *
   * @param startingAt returns the entries from the given name on
   * @param nameOf returns null for a key that comes after all keys of the list
   * @param fields writes all fields of an item except its name
   */
  public <K, V> void write(
      Function<Bytes, MapEntries<K, V>> startingAt,
      Function<K, @Nullable Bytes> nameOf,
      Predicate<V> filter,
      Consumer<V> fields) {
    json.name("items").beginArray();
    Bytes last = null;
    int items = 0;
    MapCursor<K, V> cursor = startingAt.apply(range.from()).cursor();
    for (MapCursor.Entry<K, V> entry = cursor.next(); entry != null; entry = cursor.next()) {
      Bytes name = nameOf.apply(entry.key());
      Bytes readable = name == null ? null : firstReadable.apply(name);
      if (name == null || readable == null || !readable.startsWith(range.prefix())) {
        break;
      }
      if (!readable.equals(name)) {
        // The field next must not reveal a hidden name, so the page cannot end here.
        cursor = startingAt.apply(readable).cursor();
        scanned++;
        continue;
      }
      boolean full = items == range.limit() || !hasRoom();
      if (full && last != null) {
        json.endArray().field("next", PageCursor.of(last)).field("more", true);
        return;
      }
      if (filter.test(entry.value())) {
        json.begin().key("name", name);
        fields.accept(entry.value());
        json.end();
        items++;
      }
      last = name;
      scanned++;
    }
    json.endArray().field("more", false);
  }

  /** Whether the page is within its bounds on scanned entries and written bytes. */
  boolean hasRoom() {
    return scanned < SCANNED_MAX && json.size() < bytesMax;
  }

  /** Counts entries that were scanned within an item against the bound of the page. */
  public void countScanned(int entries) {
    scanned += entries;
  }

  /** Writes the field {@code user}, if the lease has an owner. */
  void writeUser(LeaseId lease) {
    LockFields.writeUser(json, listings, lease);
  }

  /** Writes the user and the lease of a holder, and ends the holder's object. */
  public void endHolder(LeaseId lease) {
    writeUser(lease);
    json.field("lease", lease.toString())
        .field("expires_in_ms", listings.expiresInMillis(lease))
        .end();
  }
}
