package io.lockstep.kv.quota;

import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaCodec;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The quotas of all prefixes and users, and the usage that no other table shows. Immutable. */
public final class QuotaTable {
  /** Bounds the size of the table, which does not count against the cluster's quota. */
  public static final int QUOTAS_MAX = 1_000;

  /** No quotas. */
  public static final QuotaTable EMPTY =
      new QuotaTable(
          OrderedMap.natural((_, quota) -> digest(quota)),
          OrderedMap.natural((subject, charge) ->
              new Digest(charge.bytes())
                  .add(charge.atMillis())
                  .add(subject.kind().text())
                  .add(subject.name())
                  .value()),
          ObjectCharges.EMPTY);

  private final OrderedMap<QuotaSubject, Quota> quotas;
  private final OrderedMap<QuotaSubject, HistoryCharge> history;
  private final ObjectCharges objects;

  private QuotaTable(
      OrderedMap<QuotaSubject, Quota> quotas,
      OrderedMap<QuotaSubject, HistoryCharge> history,
      ObjectCharges objects) {
    this.quotas = quotas;
    this.history = history;
    this.objects = objects;
  }

  /** Whether there are neither quotas nor charges. */
  public boolean isEmpty() {
    return quotas.isEmpty() && objects.entries().isEmpty();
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
    QuotaSubject subject = quota.subject();
    return quota.limits().isEmpty()
        ? new QuotaTable(quotas.remove(subject), history.remove(subject), objects)
        : new QuotaTable(quotas.put(subject, quota), history, objects);
  }

  /** Replaces the charge of a subject, which must have a quota. */
  public QuotaTable with(QuotaSubject subject, HistoryCharge charge) {
    return new QuotaTable(quotas, history.put(subject, charge), objects);
  }

  public QuotaTable with(ObjectCharges changed) {
    return new QuotaTable(quotas, history, changed);
  }

  public HistoryCharge historyOf(QuotaSubject subject) {
    HistoryCharge charge = history.get(subject);
    return charge == null ? HistoryCharge.NONE : charge;
  }

  public ObjectCharges objects() {
    return objects;
  }

  /** All quotas, in the order of their subjects. */
  public List<Quota> all() {
    List<Quota> all = new ArrayList<>(quotas.size());
    for (Quota quota : quotas.values()) {
      all.add(quota);
    }
    return all;
  }

  /**
   * The quotas of the prefixes of {@code key}, the shortest first. Each search skips the quotas
   * that share no further byte with the key.
   */
  public List<Quota> covering(Bytes key, WorkMeter meter) {
    List<Quota> found = new ArrayList<>();
    int length = 1;
    while (length <= key.length()) {
      Bytes start = key.slice(0, length);
      meter.search(start);
      Quota next = quotas.startingAt(QuotaSubject.prefix(start)).firstValue();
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
    return history.isEmpty() && objects.entries().isEmpty()
        ? quotas.digest()
        : new Digest(quotas.digest()).add(history.digest()).add(objects.entries().digest()).value();
  }

  private static long digest(Quota quota) {
    ByteWriter encoded = new ByteWriter(64);
    QuotaCodec.write(encoded, quota);
    return new Digest(0).add(encoded.toBytes()).value();
  }
}
