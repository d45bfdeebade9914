package io.lockstep.kv.member;

import io.lockstep.kv.command.ClientAddress;
import io.lockstep.kv.command.Fields;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a {@link MemberTable} in snapshots: first the members, then their client URLs,
 * both in the order of node ids. {@link PublicKeyTableCodec} encodes the public keys.
 */
public final class MemberTableCodec {
  /** The roles in the order of their codes. The first code is 1. */
  public static final List<MemberRole> ROLES =
      List.of(MemberRole.VOTER, MemberRole.LEARNER, MemberRole.OBSERVER);

  private MemberTableCodec() {}

  public static void write(ItemWriter out, MemberTable table) throws IOException {
    Fields.writeCount(out, table.members().size());
    for (MemberEntry member : table.members()) {
      out.begin().text(member.id().text()).u8(Fields.code(ROLES, member.role()));
      out.end();
    }
    Fields.writeCount(out, table.addresses().size());
    for (ClientAddress address : table.addresses()) {
      out.begin().text(address.id().text()).text(address.url());
      out.end();
    }
  }

  /** Reads the table without its public keys. {@link PublicKeyTableCodec} reads those. */
  public static MemberTable read(ItemReader in) throws IOException {
    List<MemberEntry> members = new ArrayList<>();
    long count = readCount(in);
    NodeId last = null;
    for (long i = 0; i < count; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.node(item));
      members.add(new MemberEntry(last, Fields.constant(ROLES, item)));
      item.end();
    }
    List<ClientAddress> addresses = new ArrayList<>();
    count = readCount(in);
    last = null;
    for (long i = 0; i < count; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.node(item));
      addresses.add(new ClientAddress(last, Fields.address(item)));
      item.end();
    }
    return new MemberTable(members, addresses, PublicKeyTable.EMPTY, "", List.of());
  }

  public static void writeRemoved(ItemWriter out, MemberTable table) throws IOException {
    Fields.writeCount(out, table.removed().size());
    for (NodeId id : table.removed()) {
      out.begin().text(id.text());
      out.end();
    }
  }

  /** Returns {@code table} with the ids of the removed members. */
  public static MemberTable readRemoved(ItemReader in, MemberTable table) throws IOException {
    List<NodeId> removed = new ArrayList<>();
    NodeId last = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.node(item));
      removed.add(last);
      item.end();
    }
    return table.withRemoved(removed);
  }

  private static long readCount(ItemReader in) throws IOException {
    long count = Fields.readCount(in);
    if (count > MemberTable.MEMBERS_MAX) {
      throw new Malformed(
          count + " members, but at most " + MemberTable.MEMBERS_MAX + " are allowed");
    }
    return count;
  }
}
