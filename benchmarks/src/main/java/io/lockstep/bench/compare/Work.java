package io.lockstep.bench.compare;

/** The kinds of work that are compared, in the order of the table. */
enum Work {
  FRESH("Puts per second, 64 clients, in the first 10 s of a new cluster"),
  PUT("Puts per second, 64 clients"),
  PUT_256("Puts per second, 256 clients"),
  PUT_1("Median of a put, 1 client, ms"),
  PUT_RATE("p99 of a put at 1,000 per second, ms"),
  GET("Linearizable gets per second, 64 clients"),
  GET_256("Linearizable gets per second, 256 clients"),
  GET_CPU("Processor time of all nodes for a get, etcd by gRPC, us"),
  STALE_GET("Stale gets per second, 64 clients"),
  MIX("Gets and puts (9 to 1) per second, 64 clients"),
  LOCK_1("Median of a lock cycle, 1 client, ms"),
  LOCKS("Lock cycles per second, 64 clients, a lock each"),
  ONE_LOCK("Lock cycles per second, 16 clients, one lock"),
  RENEWALS("Lease renewals per second, 64 clients"),
  BULK_RENEWALS("Lease renewals per second, Lockstep with 50 in a request"),
  WATCHES("p99 of an event for 1,000 watchers, ms"),
  EVENTS("Events per second for 1,000 watchers, of 100,000 at most"),
  PUT_LARGE("Puts of 64 KiB per second, 64 clients"),
  FAILOVER("Longest time without a put after the leader is killed, ms"),
  RESTART("Restart with 1,000,000 keys of 100 bytes, s"),
  /** Is measured after the restart. */
  MEMORY("Memory of a node with these keys, MiB");

  /** The text of the table, with the unit. */
  final String text;

  Work(String text) {
    this.text = text;
  }
}
