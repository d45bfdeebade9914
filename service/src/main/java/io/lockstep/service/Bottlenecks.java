package io.lockstep.service;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The part of a {@link MemberReport} that shows why commits are slow.
 *
 * @param forceMillis how long the member's disk takes for a force; 0 if its log is idle
 * @param fullLinks the full links from the member to others
 */
public record Bottlenecks(long forceMillis, List<FullLink> fullLinks) {
  /** Also stands for a member whose version of Lockstep does not report this. */
  public static final Bottlenecks NONE = new Bottlenecks(0, List.of());

  static Bottlenecks of(CoordinatorParts parts, List<NodeId> members) {
    List<FullLink> links = new ArrayList<>();
    for (NodeId member : members) {
      FullLink link = parts.transport().fullLink(member);
      if (link != null) {
        links.add(link);
      }
    }
    return new Bottlenecks(
        TimeUnit.NANOSECONDS.toMillis(parts.raft().forceNanos()), List.copyOf(links));
  }

  void write(ByteWriter out) {
    out.varint(forceMillis).varint(fullLinks.size());
    for (FullLink link : fullLinks) {
      out.text(link.to().text()).varint(link.bytesPerSecond()).varint(link.delayMillis());
    }
  }

  static Bottlenecks read(ByteReader in) {
    long forceMillis = in.varint();
    List<FullLink> links = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      try {
        links.add(new FullLink(new NodeId(in.text()), in.varint(), in.varint()));
      } catch (IllegalArgumentException invalid) {
        throw new ByteReader.Malformed(String.valueOf(invalid.getMessage()));
      }
    }
    return new Bottlenecks(forceMillis, List.copyOf(links));
  }
}
