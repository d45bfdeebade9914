package io.lockstep.kv.apply;

import io.lockstep.kv.access.AccessState;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.quota.Folders;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** What prefixes and users use in one state. Each figure takes O(log n). */
public final class Usage {
  private final KeySpace keys;
  private final AccessState access;
  private final RequestTable requests;
  private final Limits limits;
  private final int level;
  private final long now;

  public Usage(State state) {
    this(state, state.clusterTimeMillis());
  }

  /** The usage at the cluster time {@code now}, which is not before that of the state. */
  public Usage(State state, long now) {
    this(state.keys(), state.access(), state.requests(), state.limits(), state.level(), now);
  }

  Usage(
      KeySpace keys,
      AccessState access,
      RequestTable requests,
      Limits limits,
      int level,
      long now) {
    this.keys = keys;
    this.access = access;
    this.requests = requests;
    this.limits = limits;
    this.level = level;
    this.now = now;
  }

  public QuotaTable quotas() {
    return access.quotas();
  }

  /** See {@link Folders#below}. */
  public List<Bytes> foldersBelow(Bytes parent) {
    return Folders.below(keys, parent);
  }

  /** The usage that {@code limit} bounds; 0 for the limits that each node counts. */
  public long of(QuotaSubject subject, QuotaLimit limit) {
    Bytes name = subject.name();
    return switch (limit) {
      case KEYS -> keys.count(name);
      case BYTES -> keys.weightBytes(KeyRange.prefix(name));
      case LEASES -> access.leaseCounts().of(name.utf8());
      case LOCKS -> access.tickets().locks().of(name.utf8());
      case STORED_ANSWERS -> requests.countOf(name.utf8());
      case HISTORY_BYTES -> HistoryBudget.used(quotas(), subject, limits, level, now);
      case OBJECT_BYTES -> quotas().objects().totals().of(name.utf8());
      case WATCHES, REQUESTS_PER_SECOND, OPEN_REQUESTS -> 0;
    };
  }
}
