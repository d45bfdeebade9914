package io.lockstep.kv.command;

import io.lockstep.kv.command.QuotaSubject.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** One limit of a quota. The position of a constant is part of the formats: add new ones last. */
public enum QuotaLimit {
  KEYS(Kind.PREFIX),
  /** The size of keys and values, as the cluster's quota counts it. */
  BYTES(Kind.PREFIX),
  /** The leases that a user owns, also those that were made for a key, a lock or a waiter. */
  LEASES(Kind.USER),
  /** The locks, elections and semaphores that a user holds or waits for. */
  LOCKS(Kind.USER),
  STORED_ANSWERS(Kind.USER),
  /** The open watches. Each node counts its own. */
  WATCHES(Kind.USER),
  /** Each node counts its own requests. */
  REQUESTS_PER_SECOND(Kind.USER);

  /** The greatest value of a limit. Part of the format. */
  public static final long VALUE_MAX = 1L << 40;

  private final Kind kind;

  QuotaLimit(Kind kind) {
    this.kind = kind;
  }

  /** The limits that a quota for {@code kind} can have. */
  public static List<QuotaLimit> of(Kind kind) {
    return Arrays.stream(values()).filter(limit -> limit.kind == kind).toList();
  }

  /** The least value. A rate of 0 would leave no time after which a client could retry. */
  public long valueMin() {
    return this == REQUESTS_PER_SECOND ? 1 : 0;
  }

  /** The name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
