package io.lockstep.kv.quota;

import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaCodec;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The quotas of all prefixes and users. Immutable. */
public final class QuotaTable {
  /** Bounds the size of the table, which does not count against the cluster's quota. */
  public static final int QUOTAS_MAX = 1_000;

  /** No quotas. */
  public static final QuotaTable EMPTY =
      new QuotaTable(OrderedMap.natural((_, quota) -> digest(quota)));

  private final OrderedMap<QuotaSubject, Quota> quotas;

  private QuotaTable(OrderedMap<QuotaSubject, Quota> quotas) {
    this.quotas = quotas;
  }

  public boolean isEmpty() {
    return quotas.isEmpty();
  }

  public int size() {
    return quotas.size();
  }

  public @Nullable Quota get(QuotaSubject subject) {
    return quotas.get(subject);
  }

  /** One limit of a user; {@link Quota#UNLIMITED} if it is not set. */
  public long max(String user, QuotaLimit limit) {
    Quota quota = isEmpty() ? null : get(QuotaSubject.user(user));
    return quota == null ? Quota.UNLIMITED : quota.max(limit);
  }

  /** Returns this table with {@code quota}. A quota without limits removes that of its subject. */
  public QuotaTable with(Quota quota) {
    return new QuotaTable(
        quota.limits().isEmpty()
            ? quotas.remove(quota.subject())
            : quotas.put(quota.subject(), quota));
  }

  /** All quotas, in the order of their subjects. */
  public List<Quota> all() {
    List<Quota> all = new ArrayList<>(quotas.size());
    MapCursor<QuotaSubject, Quota> cursor = quotas.cursor();
    for (Quota quota = cursor.nextValue(); quota != null; quota = cursor.nextValue()) {
      all.add(quota);
    }
    return all;
  }

  /**
   * The quotas of the prefixes of {@code key}, the shortest first. Each search skips the quotas
   * that share no further byte with the key.
   */
  public List<Quota> covering(Bytes key) {
    List<Quota> found = new ArrayList<>();
    int length = 1;
    while (length <= key.length()) {
      Quota next = quotas.cursor(QuotaSubject.prefix(key.slice(0, length))).nextValue();
      if (next == null || next.subject().compareTo(QuotaSubject.prefix(key)) > 0) {
        break;
      }
      Bytes prefix = next.subject().name();
      while (length < prefix.length() && prefix.at(length) == key.at(length)) {
        length++;
      }
      if (length == prefix.length()) {
        found.add(next);
      }
      length++;
    }
    return found;
  }

  public long digest() {
    return quotas.digest();
  }

  private static long digest(Quota quota) {
    ByteWriter encoded = new ByteWriter(64);
    QuotaCodec.write(encoded, quota);
    return new Digest(0).add(encoded.toBytes()).value();
  }
}
