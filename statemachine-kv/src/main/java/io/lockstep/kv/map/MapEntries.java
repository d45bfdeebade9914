package io.lockstep.kv.map;

import io.lockstep.kv.map.MapCursor.Entry;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an {@link OrderedMap}, or those from some key on, in key order. The entries never
 * change, so a loop may replace the map that it iterates over.
 */
public interface MapEntries<K, V> extends Iterable<Entry<K, V>> {
  /**
   * A cursor before the first entry. Use it only if a plain loop does not fit: for a scan that
   * pauses between steps, skips ahead, looks ahead, or merges two maps.
   */
  MapCursor<K, V> cursor();

  @Override
  default Iterator<Entry<K, V>> iterator() {
    return iterator(MapCursor::next);
  }

  private <T> Iterator<T> iterator(Function<MapCursor<K, V>, @Nullable T> step) {
    MapCursor<K, V> cursor = cursor();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return cursor.findEntry();
      }

      @Override
      public T next() {
        T next = step.apply(cursor);
        if (next == null) {
          throw new NoSuchElementException();
        }
        return next;
      }
    };
  }

  default Iterable<K> keys() {
    return () -> iterator(MapCursor::nextKey);
  }

  default Iterable<V> values() {
    return () -> iterator(MapCursor::nextValue);
  }

  /** The first entry; null if there is none. */
  default @Nullable Entry<K, V> firstEntry() {
    return cursor().next();
  }

  /** The first key; null if there is none. */
  default @Nullable K firstKey() {
    return cursor().nextKey();
  }

  /** The value of the first key; null if there is none. */
  default @Nullable V firstValue() {
    return cursor().nextValue();
  }
}
