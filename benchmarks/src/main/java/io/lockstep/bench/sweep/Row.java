package io.lockstep.bench.sweep;

import static io.lockstep.bench.sweep.Row.Peer.BARE;
import static io.lockstep.bench.sweep.Row.Peer.CURATOR;
import static io.lockstep.bench.sweep.Row.Peer.ETCD;
import static io.lockstep.bench.sweep.Row.Peer.ETCDCTL;
import static io.lockstep.bench.sweep.Row.Peer.ETCDUTL;
import static io.lockstep.bench.sweep.Row.Peer.ETCD_GRPC;
import static io.lockstep.bench.sweep.Row.Peer.ETCD_TRANSACTIONS;
import static io.lockstep.bench.sweep.Row.Peer.ZOOKEEPER;
import static io.lockstep.bench.sweep.Size.BACKUP_KEYS;
import static io.lockstep.bench.sweep.Size.CHILDREN;
import static io.lockstep.bench.sweep.Size.EVENTS;
import static io.lockstep.bench.sweep.Size.FILE_KEYS;
import static io.lockstep.bench.sweep.Size.GETS;
import static io.lockstep.bench.sweep.Size.GET_KIBIBYTES;
import static io.lockstep.bench.sweep.Size.LOCK_THREADS;
import static io.lockstep.bench.sweep.Size.ONE;
import static io.lockstep.bench.sweep.Size.OPEN_REQUESTS;
import static io.lockstep.bench.sweep.Size.PUT_KIBIBYTES;
import static io.lockstep.bench.sweep.Size.RESTART_KEYS;
import static io.lockstep.bench.sweep.Size.VALUE_BYTES;
import static io.lockstep.bench.sweep.Size.WAITING_THREADS;

import java.util.Locale;

/** The rows of the sweep, in the order of the run and of the table. */
public enum Row {
  JAVA_LOCKS("Java: lock cycles per second, %,d threads, a lock each", LOCK_THREADS, CURATOR),
  JAVA_ONE_LOCK("Java: lock cycles per second, %,d threads, one lock", WAITING_THREADS, CURATOR),
  JAVA_LOCK_1("Java: a lock cycle, %,d thread, ms", ONE, CURATOR),
  JAVA_WATCH("Java: events per second, watch of %,d past changes", EVENTS, BARE),
  PYTHON_WATCH("Python: events per second, watch of %,d past changes", EVENTS, BARE),
  ASYNCIO_WATCH("asyncio: events per second, watch of %,d past changes", EVENTS, BARE),
  NODE_WATCH("Node: events per second, watch of %,d past changes", EVENTS, BARE),
  ASYNCIO_GET("asyncio: gets of %,d bytes per second, 1 task", VALUE_BYTES, BARE),
  ASYNCIO_PUT("asyncio: puts of %,d bytes per second, 1 task", VALUE_BYTES, BARE),
  ASYNCIO_LOCK("asyncio: lock cycles per second, %,d task", ONE, BARE),
  NODE_GET("Node: gets of %,d bytes per second, 1 task", VALUE_BYTES, BARE),
  NODE_PUT("Node: puts of %,d bytes per second, 1 task", VALUE_BYTES, BARE),
  NODE_LOCK("Node: lock cycles per second, %,d task", ONE, BARE),
  KV_GET("`kv get` of %,d bytes, ms", VALUE_BYTES, ETCDCTL),
  KV_PUT("`kv put` of %,d bytes, ms", VALUE_BYTES, ETCDCTL),
  STATUS("`status`, ms", ONE, ETCDCTL),
  ZOOKEEPER_PIPELINE(
      "ZooKeeper's protocol: sets and gets in turn per second, %,d open in one session",
      OPEN_REQUESTS, ZOOKEEPER),
  ZOOKEEPER_CHILDREN("ZooKeeper's protocol: lists of %,d children per second", CHILDREN, ZOOKEEPER),
  ETCD_TXN("etcd's gRPC: transactions of %,d gets per second, 16 clients", GETS, ETCD),
  GET_LARGE("HTTP gets of %,d KiB per second, 1 client", GET_KIBIBYTES, ETCD_GRPC),
  PUT_LARGE("Puts of %,d KiB per second, 64 clients", PUT_KIBIBYTES, ZOOKEEPER),
  KV_EXPORT("`kv export` of %,d keys, ms", FILE_KEYS, ETCDCTL),
  KV_IMPORT("`kv import` of %,d keys, ms", FILE_KEYS, ETCD_TRANSACTIONS),
  BACKUP("`backup save` of %,d keys of 1,000 bytes, ms", BACKUP_KEYS, ETCDCTL),
  NEW_MEMBER("A new member serves %,d keys of 1,000 bytes, ms", BACKUP_KEYS, ETCD),
  RESTORE("`restore` of %,d keys of 1,000 bytes, ms", BACKUP_KEYS, ETCDUTL),
  RESTART("Restart of all nodes with %,d keys, ms", RESTART_KEYS, ETCD);

  /** What does the same work beside Lockstep. */
  enum Peer {
    CURATOR("Curator on ZooKeeper"),
    ZOOKEEPER("ZooKeeper"),
    BARE("bare HTTP"),
    ETCD("etcd"),
    ETCD_GRPC("etcd, gRPC"),
    ETCD_TRANSACTIONS("etcd, 100 keys in a request"),
    ETCDCTL("etcdctl"),
    ETCDUTL("etcdutl");

    final String text;

    Peer(String text) {
      this.text = text;
    }
  }

  final Size size;
  final Peer peer;
  private final String text;

  Row(String text, Size size, Peer peer) {
    this.text = text;
    this.size = size;
    this.peer = peer;
  }

  String describe(Sizes sizes) {
    return String.format(Locale.ROOT, text, sizes.of(size));
  }

  /** Whether the figure is the median of a time, and not a rate. */
  boolean isTime() {
    return text.endsWith(", ms");
  }

  /** Whether the work is one long operation, which has rounds and no warm-up. */
  boolean isLong() {
    return size == FILE_KEYS || size == BACKUP_KEYS || size == RESTART_KEYS;
  }

  /** The first word of the name. For the row of a library, it is the language. */
  String language() {
    return name().split("_", -1)[0].toLowerCase(Locale.ROOT);
  }
}
