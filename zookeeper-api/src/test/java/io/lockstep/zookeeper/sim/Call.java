package io.lockstep.zookeeper.sim;

import io.lockstep.zookeeper.wire.OpCode;
import java.util.List;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;

/** A request of a simulated client. */
final class Call {
  final OpCode operation;

  /** The path of the first step, without the number of a sequential node. */
  final String path;

  /** The unique data of a write; empty for a read or a deletion. */
  final String data;

  /** The watch that the call asks for; null for none. */
  final WatchWitness.@Nullable Kind watch;

  final List<Record> body;

  int xid;

  /** The latest revision of any node when the client sent the request. */
  long sentAfter;

  /** The revision at which a write has taken effect; 0 if it has not. */
  long revision;

  Call(
      OpCode operation,
      String path,
      String data,
      WatchWitness.@Nullable Kind watch,
      Record... body) {
    this.operation = operation;
    this.path = path;
    this.data = data;
    this.watch = watch;
    this.body = List.of(body);
  }

  boolean isWrite() {
    return operation == OpCode.DELETE || !data.isEmpty();
  }

  @Override
  public String toString() {
    return xid + " " + operation.text() + " " + path + " " + data;
  }
}
