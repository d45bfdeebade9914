package io.lockstep.zookeeper.wire;

/** The bytes of a client are not ZooKeeper's protocol. The message completes "has sent ...". */
public final class BadFrame extends Exception {
  private static final long serialVersionUID = 1L;

  BadFrame(String message) {
    super(message, null, false, false);
  }
}
