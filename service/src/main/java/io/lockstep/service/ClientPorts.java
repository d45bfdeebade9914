package io.lockstep.service;

import io.lockstep.kv.command.TreeLimits;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The optional ports of a node. An address is {@code HOST:PORT}, or empty if the port is closed.
 *
 * @param plain serves HTTP and etcd's API without TLS, beside the client port
 * @param zooKeeperTls serves ZooKeeper's clients with TLS
 * @param zooKeeperPlain serves them without TLS
 * @param requestBytesMax the limit for their requests, and for the data of a node
 * @param timeoutMillisMax the longest timeout of their sessions
 */
public record ClientPorts(
    String plain,
    String zooKeeperTls,
    String zooKeeperPlain,
    boolean servesSasl,
    boolean requiresSasl,
    int requestBytesMax,
    int timeoutMillisMax) {
  public static final ClientPorts NONE = withoutZooKeeper("");

  /** The ports of a node that does not serve ZooKeeper's protocol. */
  public static ClientPorts withoutZooKeeper(String plain) {
    return new ClientPorts(plain, "", "", false, false, TreeLimits.DATA_BYTES_MAX, 0);
  }

  void write(ByteWriter out) {
    out.text(plain).text(zooKeeperTls).text(zooKeeperPlain).bool(servesSasl).bool(requiresSasl);
    out.i32(requestBytesMax).i32(timeoutMillisMax);
  }

  static ClientPorts read(ByteReader in) {
    return new ClientPorts(
        in.text(), in.text(), in.text(), in.bool(), in.bool(), in.i32(), in.i32());
  }
}
