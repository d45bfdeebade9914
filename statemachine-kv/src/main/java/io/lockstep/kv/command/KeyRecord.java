package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.Weighted;
import io.lockstep.raft.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a key after one put. Immutable, except that it caches its digest. {@link #equals}
 * and {@link #toString} ignore the stamp, because the encoding of results does not contain it.
 */
public final class KeyRecord implements Weighted {
  /**
   * The memory that a key uses in addition to its name and value: its Java objects and its share of
   * the tree nodes.
   */
  private static final long OVERHEAD_BYTES = 220;

  private final Bytes key;
  private final Bytes value;
  private final String contentType;
  private final KeyMeta meta;
  private final Stamp stamp;

  /** The cached digest; 0 until it is computed. The key tree and up to two events each need it. */
  private volatile long digest;

  /** A record without a time and an author. */
  public KeyRecord(Bytes key, Bytes value, String contentType, KeyMeta meta) {
    this(key, value, contentType, meta, Stamp.NONE);
  }

  public KeyRecord(Bytes key, Bytes value, String contentType, KeyMeta meta, Stamp stamp) {
    this.key = key;
    this.value = value.paged();
    this.contentType = contentType;
    this.meta = meta;
    this.stamp = stamp;
  }

  public Bytes key() {
    return key;
  }

  public Bytes value() {
    return value;
  }

  public String contentType() {
    return contentType;
  }

  public KeyMeta meta() {
    return meta;
  }

  /** The time and author of the put. */
  public Stamp stamp() {
    return stamp;
  }

  /** How many bytes this record counts against the quota. */
  @Override
  public long weightBytes() {
    return weightBytes(key, value, contentType);
  }

  /** How many bytes a record with these parts counts against the quota. */
  public static long weightBytes(Bytes key, Bytes value, String contentType) {
    return OVERHEAD_BYTES + key.length() + value.length() + contentType.length();
  }

  /** A hash of all parts of this record. */
  public long digest() {
    long known = digest;
    if (known == 0) {
      known = computeDigest();
      digest = known;
    }
    return known;
  }

  private long computeDigest() {
    Digest fields =
        new Digest(key.length())
            .add(key)
            .add(value)
            .add(contentType)
            .add(meta.createRevision())
            .add(meta.modRevision())
            .add(meta.version())
            .addNullable(meta.lease());
    return stamp.addTo(fields).value();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyRecord that
        && key.equals(that.key)
        && value.equals(that.value)
        && contentType.equals(that.contentType)
        && meta.equals(that.meta);
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, value, contentType, meta);
  }

  @Override
  public String toString() {
    return "KeyRecord[key="
        + key
        + ", value="
        + value
        + ", contentType="
        + contentType
        + ", meta="
        + meta
        + "]";
  }
}
