package io.lockstep.bench.compare;

/** The kinds of work that are compared, in the order in which a cluster gets them. */
enum Work {
  FRESH("Puts per second, 64 clients, in the first 10 s of a new cluster"),
  PUT("Puts per second, 64 clients"),
  PUT_256("Puts per second, 256 clients"),
  PUT_1("Median of a put, 1 client, ms"),
  PUT_RATE("p99 of a put at 1,000 per second, ms"),
  GET("Linearizable gets per second, 64 clients"),
  MIX("Gets and puts (9 to 1) per second, 64 clients"),
  LOCK_1("Median of a lock cycle, 1 client, ms"),
  LOCKS("Lock cycles per second, 64 clients, a lock each"),
  ONE_LOCK("Lock cycles per second, 16 clients, one lock"),
  RENEWALS("Lease renewals per second, 64 clients"),
  WATCHES("p99 of an event for 1,000 watchers, ms"),
  PUT_LARGE("Puts of 64 KiB per second, 64 clients"),
  FAILOVER("Longest time without a put after the leader is killed, ms"),
  /** Gets a new cluster, so that the history of the other work does not count. */
  RESTART("Restart with 1,000,000 keys of 100 bytes, s");

  /** The text of the table, with the unit. */
  final String text;

  Work(String text) {
    this.text = text;
  }
}
