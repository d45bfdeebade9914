package io.lockstep.raft.codec;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.Learner;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link Membership} for log entries and snapshots. Decoding accepts only what {@link
 * #encode} writes, and throws {@link Malformed} for anything else.
 */
public final class MembershipCodec {
  /** The format version. Earlier ones were never released. */
  public static final int VERSION = 4;

  private static final int MEMBERS_MAX = 2 * Membership.VOTERS_MAX + Membership.LEARNERS_MAX;

  // The flags of a learner.
  private static final int OBSERVER = 1;
  private static final int REPLACES = 2;

  private MembershipCodec() {}

  public static Bytes encode(Membership membership) {
    ByteWriter target = new ByteWriter(256).u8(VERSION);
    ids(membership.voters(), target);
    ids(membership.outgoing(), target);
    target.varint(membership.learners().size());
    for (Learner learner : membership.learners()) {
      NodeId replaces = learner.replaces();
      int flags = (learner.observer() ? OBSERVER : 0) | (replaces == null ? 0 : REPLACES);
      target.text(learner.id().text()).u8(flags);
      if (replaces != null) {
        target.text(replaces.text());
      }
    }
    target.varint(membership.contacts().size());
    for (MemberInfo contact : membership.contacts()) {
      target.text(contact.id().text()).text(contact.storage());
      target.text(contact.peer()).text(contact.client());
    }
    return target.varint(membership.leaseMillis()).toBytes();
  }

  public static Membership decode(Bytes bytes) {
    ByteReader source = new ByteReader(bytes);
    int version = source.u8();
    if (version != VERSION) {
      throw new Malformed("membership format " + version + ", this build reads " + VERSION);
    }
    try {
      Membership read =
          new Membership(
              ids(source), ids(source), learners(source), contacts(source), source.varint());
      source.end();
      if (!encode(read).equals(bytes)) {
        throw new Malformed("the lists of a membership are not sorted");
      }
      return read;
    } catch (Invariant.Broken | IllegalArgumentException e) {
      throw new Malformed("invalid membership: " + e.getMessage());
    }
  }

  private static void ids(List<NodeId> ids, ByteWriter target) {
    target.varint(ids.size());
    ids.forEach(id -> target.text(id.text()));
  }

  private static List<NodeId> ids(ByteReader source) {
    int count = count(source, Membership.VOTERS_MAX);
    List<NodeId> ids = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ids.add(new NodeId(source.text()));
    }
    return ids;
  }

  private static List<Learner> learners(ByteReader source) {
    int count = count(source, Membership.LEARNERS_MAX);
    List<Learner> learners = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      NodeId id = new NodeId(source.text());
      int flags = source.u8();
      NodeId replaces = (flags & REPLACES) == 0 ? null : new NodeId(source.text());
      learners.add(new Learner(id, (flags & OBSERVER) != 0, replaces));
    }
    return learners;
  }

  private static List<MemberInfo> contacts(ByteReader source) {
    int count = count(source, MEMBERS_MAX);
    List<MemberInfo> contacts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      NodeId id = new NodeId(source.text());
      contacts.add(new MemberInfo(id, source.text(), source.text(), source.text()));
    }
    return contacts;
  }

  private static int count(ByteReader source, int max) {
    int count = source.count();
    if (count > max) {
      throw new Malformed("a list has " + count + " elements, at most " + max + " are allowed");
    }
    return count;
  }
}
