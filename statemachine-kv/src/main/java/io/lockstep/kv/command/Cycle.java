package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The waiters of a deadlock. Each waits for the next, and the last for the first.
 *
 * @param links the first {@link #LINKS_MAX} waiters
 * @param length the number of all waiters
 */
public record Cycle(List<Link> links, int length) {
  public static final int LINKS_MAX = 10;

  /**
   * One waiter of a cycle.
   *
   * @param blocks the lock that it keeps from the waiter before it
   * @param grant its grant of that lock; null if it is only first in the queue
   */
  public record Link(
      TicketId ticket,
      String owner,
      LockName blocks,
      @Nullable TicketId grant,
      LockName waitsFor) {}

  public Cycle {
    links = List.copyOf(links);
  }

  public Link first() {
    return links.getFirst();
  }

  public void write(ByteWriter out) {
    out.varint(length);
    for (Link link : links) {
      FieldCodec.write(out, link.ticket());
      FieldCodec.write(out.text(link.owner()), link.blocks());
      TicketId grant = link.grant();
      out.bool(grant != null);
      if (grant != null) {
        FieldCodec.write(out, grant);
      }
      FieldCodec.write(out, link.waitsFor());
    }
  }

  public static Cycle read(ByteReader in) {
    int length = (int) FieldCodec.number(in, Integer.MAX_VALUE);
    if (length == 0) {
      throw new Malformed("a cycle has no waiter");
    }
    List<Link> links = new ArrayList<>();
    while (links.size() < Math.min(length, LINKS_MAX)) {
      links.add(
          new Link(
              FieldCodec.ticketId(in),
              FieldCodec.text(in),
              FieldCodec.lockName(in),
              in.bool() ? FieldCodec.ticketId(in) : null,
              FieldCodec.lockName(in)));
    }
    return new Cycle(links, length);
  }

  public Digest addTo(Digest digest) {
    for (Link link : links) {
      digest.addNullable(link.ticket()).add(link.owner()).addNullable(link.grant());
      link.waitsFor().addTo(link.blocks().addTo(digest));
    }
    return digest.add(length);
  }
}
