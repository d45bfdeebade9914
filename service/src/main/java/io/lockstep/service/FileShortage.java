package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The part of a {@link MemberReport} that shows a limit on open files that is too low for {@code
 * --connections}.
 *
 * @param limitNeeded a limit that would suffice
 * @param connectionsMax the connections that the member takes
 * @param connectionsWanted the value of {@code --connections}
 */
public record FileShortage(
    long limit, long limitNeeded, long connectionsMax, long connectionsWanted) {
  /** Gives the numbers and the remedy to an operator. */
  public String describe(NodeId member) {
    return ("%s takes at most %s of the %s connections of --connections, because its limit on open"
            + " files is %s. Raise that limit to %s (systemd: LimitNOFILE, Docker: --ulimit nofile,"
            + " shell: ulimit -n), and restart the node")
        .formatted(member, connectionsMax, connectionsWanted, limit, limitNeeded);
  }

  void write(ByteWriter out) {
    out.varint(limit).varint(limitNeeded).varint(connectionsMax).varint(connectionsWanted);
  }

  static FileShortage read(ByteReader in) {
    return new FileShortage(in.varint(), in.varint(), in.varint(), in.varint());
  }
}
