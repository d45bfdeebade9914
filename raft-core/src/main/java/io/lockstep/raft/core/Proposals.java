package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends a leader's entries, and completes the tickets of its proposals once they are committed.
 */
final class Proposals {
  private final RaftContext member;
  private final ClusterClock clock;
  private final long term;
  private final long[] tickets;
  private final long[] indexes;
  private final int[] weights;
  private int head;
  private int open;
  private long openBytes;

  Proposals(RaftContext member, ClusterClock clock) {
    this.member = member;
    this.clock = clock;
    this.term = member.term();
    this.tickets = new long[member.options.requestsInflightMax()];
    this.indexes = new long[tickets.length];
    this.weights = new int[tickets.length];
  }

  /** The number of proposals that are not committed. */
  int open() {
    return open;
  }

  /** Appends the proposals, and refuses those that exceed the limits. */
  void propose(List<Input.Proposal> proposals) {
    List<Entry> entries = new ArrayList<>(proposals.size());
    long index = member.log.lastIndex();
    for (Input.Proposal proposal : proposals) {
      if (full()) {
        member.complete(proposal.ticket(), new Outcome.Overloaded());
        continue;
      }
      index++;
      Entry entry =
          new Entry(index, member.term(), clock.millis(), EntryKind.COMMAND, proposal.command());
      entries.add(entry);
      int slot = (head + open) % tickets.length;
      tickets[slot] = proposal.ticket();
      indexes[slot] = index;
      weights[slot] = entry.weightBytes();
      open++;
      openBytes += entry.weightBytes();
    }
    if (!entries.isEmpty()) {
      member.append(entries);
    }
  }

  /** Appends an empty entry, which carries only the cluster time. */
  void appendEmpty() {
    append(EntryKind.EMPTY, Bytes.EMPTY);
  }

  void appendMembership(Membership membership) {
    append(EntryKind.MEMBERSHIP, MembershipCodec.encode(membership));
  }

  /** Completes the proposals up to the commit index. */
  void committed() {
    while (open > 0 && indexes[head] <= member.log.committed()) {
      member.complete(tickets[head], new Outcome.Committed(indexes[head]));
      removeFirst();
    }
  }

  /**
   * Called when this node steps down. A later leader decides whether the uncommitted proposals take
   * effect.
   */
  void close() {
    while (open > 0) {
      member.undecided.add(tickets[head], new EntryId(term, indexes[head]));
      removeFirst();
    }
  }

  /** Uncommitted entries stay in memory, so their bytes are limited too. */
  private boolean full() {
    return open == tickets.length || openBytes >= member.options.tailBytesMax();
  }

  private void removeFirst() {
    openBytes -= weights[head];
    head = (head + 1) % tickets.length;
    open--;
  }

  private void append(EntryKind kind, Bytes payload) {
    long index = member.log.lastIndex() + 1;
    member.append(List.of(new Entry(index, member.term(), clock.millis(), kind, payload)));
  }
}
