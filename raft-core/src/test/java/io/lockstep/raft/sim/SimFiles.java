package io.lockstep.raft.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The named files of a simulated disk, both as processes see them and as they are stored. Changes
 * to file names become durable in order. A power cut keeps any number of the changes since the last
 * {@link #forceNames}.
 */
final class SimFiles {
  private static final int SECTOR = 512;

  private final List<NameChange> unforced = new ArrayList<>();
  private SortedMap<String, Content> visible = new TreeMap<>();
  private SortedMap<String, Content> durable = new TreeMap<>();

  /** One change to the file names. */
  @FunctionalInterface
  private interface NameChange {
    void apply(SortedMap<String, Content> names);
  }

  /** The bytes of a file that is written from its beginning to its end. */
  static final class Content {
    private byte[] bytes = new byte[0];

    /** What follows {@link #bytes}. It is joined at the next read, not at each write. */
    private final List<byte[]> appended = new ArrayList<>();

    private int size;
    private int forced;
    private boolean lost;

    byte[] bytes() {
      if (!appended.isEmpty()) {
        ByteBuffer joined = ByteBuffer.allocate(size).put(bytes);
        appended.forEach(joined::put);
        appended.clear();
        bytes = joined.array();
      }
      return bytes;
    }

    int size() {
      return size;
    }

    void append(byte[] more) {
      appended.add(more);
      size += more.length;
    }

    /** After a failed force, later forces do not make the file durable. */
    void force() {
      forced = lost ? forced : size;
    }

    void failForce() {
      lost = true;
    }

    /** Replaces the contents by shortened or altered ones. */
    void rot(byte[] altered) {
      appended.clear();
      bytes = altered;
      size = altered.length;
      forced = Math.min(forced, altered.length);
    }

    private void cutPower(Chance chance) {
      int way = chance.below(3);
      int length = way == 0 ? forced : size;
      byte[] left = Arrays.copyOf(bytes(), length);
      for (int from = forced; way == 2 && from < length; from += SECTOR) {
        if (chance.oneIn(2)) {
          Arrays.fill(left, from, Math.min(length, from + SECTOR), (byte) 0);
        }
      }
      bytes = left;
      size = length;
      forced = length;
    }
  }

  List<String> names() {
    return List.copyOf(visible.keySet());
  }

  long usedBytes() {
    return visible.values().stream().mapToLong(Content::size).sum();
  }

  @Nullable Content find(String name) {
    return visible.get(name);
  }

  /** Whether any name refers to this content. */
  boolean holds(Content content) {
    return visible.containsValue(content) || durable.containsValue(content);
  }

  Content create(String name) {
    Content content = new Content();
    change(names -> names.put(name, content));
    return content;
  }

  void rename(String from, String to) {
    Content content = Objects.requireNonNull(visible.get(from), from);
    change(names -> {
      names.remove(from);
      names.put(to, content);
    });
  }

  void delete(String name) {
    change(names -> names.remove(name));
  }

  void forceNames() {
    unforced.forEach(change -> change.apply(durable));
    unforced.clear();
  }

  void cutPower(Chance chance) {
    if (!unforced.isEmpty()) {
      int survive = chance.below(unforced.size() + 1);
      unforced.subList(0, survive).forEach(change -> change.apply(durable));
      unforced.clear();
    }
    durable.values().stream().filter(this::unsettled).forEach(content -> content.cutPower(chance));
    visible = new TreeMap<>(durable);
  }

  private boolean unsettled(Content content) {
    return content.forced < content.size;
  }

  private void change(NameChange change) {
    change.apply(visible);
    unforced.add(change);
  }
}
