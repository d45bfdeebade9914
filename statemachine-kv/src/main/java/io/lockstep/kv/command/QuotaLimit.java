package io.lockstep.kv.command;

import io.lockstep.kv.command.QuotaSubject.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One limit of a quota. The position of a constant is part of the formats: add new ones last. */
public enum QuotaLimit {
  KEYS(Kind.PREFIX),
  /** The size of keys and values, as the cluster's quota counts it. */
  BYTES(Kind.PREFIX),
  /** The leases that a user owns, also those that were made for a lock or a session. */
  LEASES(Kind.USER),
  /** The locks, elections and semaphores that a user holds or waits for. */
  LOCKS(Kind.USER),
  STORED_ANSWERS(Kind.USER),
  /** The open watches. Each node counts its own. */
  WATCHES(Kind.USER),
  /** Each node counts its own requests. */
  REQUESTS_PER_SECOND(Kind.USER),
  /** The history that writes may create in one period. */
  HISTORY_BYTES(null),
  /**
   * The bytes that a user has added to sequences, fences, latches, periods, worker pools, shard
   * groups and the tree.
   */
  OBJECT_BYTES(Kind.USER),
  /** The requests without a response, except watches. Each node counts its own. */
  OPEN_REQUESTS(Kind.USER);

  /** The greatest value of a limit. Part of the format. */
  public static final long VALUE_MAX = 1L << 40;

  /** Null for a limit of both kinds. */
  private final @Nullable Kind kind;

  QuotaLimit(@Nullable Kind kind) {
    this.kind = kind;
  }

  /** The limits that a quota for {@code kind} can have. */
  public static List<QuotaLimit> of(Kind kind) {
    return Arrays.stream(values())
        .filter(limit -> limit.kind == null || limit.kind == kind)
        .toList();
  }

  /** The least value. A rate of 0 would leave no time after which a client could retry. */
  public long valueMin() {
    return isTransient() ? 1 : 0;
  }

  /** Whether a refused request can pass later, without a change of the data or the quota. */
  public boolean isTransient() {
    return this == REQUESTS_PER_SECOND || this == HISTORY_BYTES || this == OPEN_REQUESTS;
  }

  /** Whether the unit is bytes. */
  public boolean isSize() {
    return this == BYTES || this == HISTORY_BYTES || this == OBJECT_BYTES;
  }

  /** The lowest {@link Level} at which a quota can have this limit. */
  public int level() {
    return compareTo(HISTORY_BYTES) < 0 ? Level.THIRD : Level.FOURTH;
  }

  /** The name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
