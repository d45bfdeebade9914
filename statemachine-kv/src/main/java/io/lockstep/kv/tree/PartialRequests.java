package io.lockstep.kv.tree;

import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The large requests whose last part has not arrived yet. Immutable. They have a limit of their
 * own, and do not count against the quota.
 */
public record PartialRequests(List<Partial> all) {
  public static final PartialRequests NONE = new PartialRequests(List.of());

  /** A request is dropped after this time without a further part. */
  public static final long IDLE_MILLIS = 30_000;

  /** The first part reserves the room for its whole request, so each request can finish. */
  private static final long BYTES_MAX = 64 << 20;

  private static final int COUNT_MAX = 32;

  /** The first parts of one request, and the cluster time of the latest one. */
  public record Partial(long id, int totalBytes, long lastMillis, List<Bytes> parts) {
    private boolean continuesWith(AddPart part) {
      return totalBytes == part.totalBytes()
          && parts.stream().mapToInt(Bytes::length).sum() == part.offset();
    }
  }

  /** Adds a part. Returns null if it has no room, or if it is not the next of its request. */
  public @Nullable PartialRequests with(AddPart part, long now) {
    Partial earlier = find(part.id());
    if (earlier == null ? part.offset() > 0 || !hasRoomFor(part) : !earlier.continuesWith(part)) {
      return null;
    }
    List<Bytes> parts = plus(earlier == null ? List.of() : earlier.parts, part.bytes());
    return new PartialRequests(
        plus(without(part.id()).all, new Partial(part.id(), part.totalBytes(), now, parts)));
  }

  /** The whole request that ends with this part; null if a part is missing. */
  public @Nullable Bytes joinedWith(AddPart last) {
    Partial earlier = find(last.id());
    if (earlier == null || !earlier.continuesWith(last) || !last.isLast()) {
      return null;
    }
    byte[] whole = new byte[last.totalBytes()];
    int offset = 0;
    for (Bytes part : plus(earlier.parts, last.bytes())) {
      part.copyTo(whole, offset);
      offset += part.length();
    }
    return Bytes.wrap(whole);
  }

  public PartialRequests without(long id) {
    return new PartialRequests(all.stream().filter(one -> one.id != id).toList());
  }

  public PartialRequests withoutIdle(long now) {
    return new PartialRequests(
        all.stream().filter(one -> now - one.lastMillis <= IDLE_MILLIS).toList());
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  private boolean hasRoomFor(AddPart first) {
    return all.size() < COUNT_MAX
        && all.stream().mapToLong(Partial::totalBytes).sum() + first.totalBytes() <= BYTES_MAX;
  }

  private @Nullable Partial find(long id) {
    return all.stream().filter(one -> one.id == id).findFirst().orElse(null);
  }

  private static <T> List<T> plus(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  /** Adds nothing if there are no requests, so the hashes of earlier levels stay. */
  Digest addTo(Digest digest) {
    for (Partial one : all) {
      digest.add(one.id).add(one.totalBytes).add(one.lastMillis);
      one.parts.forEach(digest::add);
    }
    return digest;
  }

  /** Writes the section of a snapshot. */
  public void write(ItemWriter out) throws IOException {
    Fields.writeCount(out, all.size());
    for (Partial one : all) {
      ByteWriter item =
          out.begin()
              .i64(one.id)
              .varint(one.totalBytes)
              .varint(one.lastMillis)
              .varint(one.parts.size());
      one.parts.forEach(item::bytes);
      out.end();
    }
  }

  public static PartialRequests read(ItemReader in) throws IOException {
    List<Partial> all = new ArrayList<>();
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      long id = item.i64();
      int total = (int) FieldCodec.number(item, AddPart.TOTAL_BYTES_MAX);
      long last = Fields.number(item);
      List<Bytes> parts = new ArrayList<>();
      for (int count = item.count(); count > 0; count--) {
        parts.add(item.bytes());
      }
      item.end();
      all.add(new Partial(id, total, last, List.copyOf(parts)));
    }
    return new PartialRequests(List.copyOf(all));
  }
}
