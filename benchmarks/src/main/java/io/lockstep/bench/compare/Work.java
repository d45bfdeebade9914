package io.lockstep.bench.compare;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rows of the comparison, in the order of the table. */
public enum Work {
  PUT("Puts per second, 64 clients"),
  PUT_CPU("CPU time of all nodes for one of these puts, us", Statistic.CPU, PUT),
  PUT_P99("p99 of these puts, ms", Statistic.P99, PUT),
  PUT_256("Puts per second, 256 clients"),
  PUT_1("Median of a put, 1 client, ms", Statistic.MEDIAN),
  PUT_RATE("p99 of a put at 1,000 per second, ms", Statistic.MEDIAN_P99),
  GET("Linearizable gets per second, 64 clients"),
  GET_CPU("CPU time of all nodes for one of these gets, us", Statistic.CPU, GET),
  GET_256("Linearizable gets per second, 256 clients"),
  STALE_GET("Stale gets per second, 64 clients"),
  MIX("Gets and puts (9 to 1) per second, 64 clients"),
  LOCK_1("Median of a lock cycle, 1 client, ms", Statistic.MEDIAN),
  LOCKS("Lock cycles per second, 64 clients, a lock each"),
  ONE_LOCK("Lock cycles per second, 16 clients, one lock"),
  ETCD_LOCK_1("etcd's lock calls 15 s after the start: cycles per second, 1 client"),
  ETCD_LOCKS("etcd's lock calls 15 s after the start: cycles per second, 64 clients, a lock each"),
  ETCD_ONE_LOCK("etcd's lock calls 15 s after the start: cycles per second, 16 clients, one lock"),
  JAVA_LOCK_1("Java library: median of a lock cycle, 1 thread, ms", Statistic.MEDIAN),
  JAVA_LOCKS_4("Java library: lock cycles per second, 4 threads, a lock each"),
  JAVA_LOCKS_16("Java library: lock cycles per second, 16 threads, a lock each"),
  JAVA_LOCKS("Java library: lock cycles per second, 64 threads, a lock each"),
  JAVA_LOCKS_256("Java library: lock cycles per second, 256 threads, a lock each"),
  JAVA_CLIENTS("Java library: lock cycles per second, 64 separate clients, a lock each"),
  JAVA_ONE_LOCK_4("Java library: lock cycles per second, 4 threads, one lock"),
  JAVA_ONE_LOCK("Java library: lock cycles per second, 16 threads, one lock"),
  JAVA_ONE_LOCK_256("Java library: lock cycles per second, 256 threads, one lock"),
  JAVA_VIRTUAL("Java library: gets and puts per second, 5,000 virtual threads, one client"),
  PYTHON_LOCK_1("Python library: median of a lock cycle, 1 thread, ms", Statistic.MEDIAN),
  PYTHON_LOCKS("Python library: lock cycles per second, 64 threads, a lock each"),
  PYTHON_ONE_LOCK("Python library: lock cycles per second, 16 threads, one lock"),
  RENEWALS("Lease renewals per second, 64 clients"),
  BULK_RENEWALS("Lease renewals per second, Lockstep with 50 in a request"),
  WATCHES("p99 of an event for 1,000 watchers, ms", Statistic.MEDIAN_P99),
  EVENTS("Events per second for 1,000 watchers, of 100,000 at most"),
  FOLLOWER_WATCH(
      "Median of an event for one watcher at a follower, at 200 puts per second, ms",
      Statistic.MEDIAN),
  FOLLOWER_WATCH_P99("p99 of these events, ms", Statistic.MEDIAN_P99, FOLLOWER_WATCH),
  PUT_LARGE("Puts of 64 KiB per second, 64 clients"),
  FRESH("Puts per second, 64 clients, in the first 10 s of a new cluster"),
  FIRST_SECOND(
      "After a restart: median of a put in the first second, at 200 per second, ms",
      Statistic.NONE),
  FULL_SPEED("After a restart: time under load until full speed, s", Statistic.NONE),
  FAILOVER("Longest time without a put after the leader is killed, ms", Statistic.NONE),
  START("Start of one empty node, s", Statistic.NONE),
  START_CPU("CPU time of this start, s", Statistic.NONE, START),
  RESTART("Restart of all nodes with {keys} keys, s", Statistic.NONE),
  MEMORY("Memory of a node with these keys, MiB", Statistic.NONE, RESTART),
  MEMBER_RESTART("Restart of one member with {keys} keys, s", Statistic.NONE),
  EXPIRY("p99 of other requests while {leases} leases expire, ms", Statistic.NONE),
  EXPIRY_MAX("Slowest of these requests, ms", Statistic.NONE, EXPIRY),
  EXPIRY_TIME("Time until all these leases are gone, s", Statistic.NONE, EXPIRY);

  /** The rows that users choose by. The plot shows them. */
  static final List<Work> HEADLINE =
      List.of(
          PUT,
          PUT_1,
          GET,
          JAVA_LOCK_1,
          JAVA_LOCKS,
          JAVA_ONE_LOCK,
          WATCHES,
          FAILOVER,
          RESTART,
          MEMORY);

  /** The works of a quick comparison. */
  public static final List<Work> MAIN =
      List.of(
          PUT,
          ONE_LOCK,
          ETCD_LOCK_1,
          ETCD_LOCKS,
          ETCD_ONE_LOCK,
          START,
          RESTART,
          MEMBER_RESTART,
          EXPIRY);

  /** The works of the Java libraries. */
  public static final List<Work> JAVA = List.copyOf(EnumSet.range(JAVA_LOCK_1, JAVA_VIRTUAL));

  /** The works that need Python. */
  public static final List<Work> PYTHON = List.of(PYTHON_LOCK_1, PYTHON_LOCKS, PYTHON_ONE_LOCK);

  /** The text of the table, with the unit. {@link Effort#describe} fills in the sizes. */
  final String text;

  final Statistic statistic;
  private final @Nullable Work measuredWith;

  Work(String text) {
    this(text, Statistic.RATE);
  }

  Work(String text, Statistic statistic) {
    this(text, statistic, null);
  }

  Work(String text, Statistic statistic, @Nullable Work measuredWith) {
    this.text = text;
    this.statistic = statistic;
    this.measuredWith = measuredWith;
  }

  /** The work whose measurement gives this row. */
  Work source() {
    return Objects.requireNonNullElse(measuredWith, this);
  }

  /** The rows that the measurement of this work gives. */
  List<Work> rows() {
    return Arrays.stream(values()).filter(row -> row.source() == this).toList();
  }
}
