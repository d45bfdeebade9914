package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.MembershipChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Announces this node's addresses and public key to the cluster if they differ from those in the
 * replicated state. They differ at the first start, and after the options or the key of the node
 * have changed. If a command from before a restart is applied late and restores an old value, the
 * next check corrects the value. Runs on the service loop.
 */
final class MemberAnnouncer {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CoordinatorParts parts;
  private final ProposalRouter router;
  private final MembershipRequests membership;
  private final String principal;
  private boolean sent;
  private long sentAtNanos;

  MemberAnnouncer(
      CoordinatorParts parts,
      ProposalRouter router,
      MembershipRequests membership,
      String principal) {
    this.parts = parts;
    this.router = router;
    this.membership = membership;
    this.principal = principal;
  }

  /** Announces everything that has changed, at most once a second. */
  void announceChanges(RaftStatus status, KvView view, long nowNanos) {
    if (status.leader() == null
        || sent && nowNanos - sentAtNanos < PAUSE_NANOS
        || !status.membership().isMember(parts.self())) {
      return;
    }
    MemberInfo own = own();
    if (own != null && hasMoved(status.membership(), own)) {
      recordSent(nowNanos);
      membership.change(
          new MembershipChange.Move(own.id(), own.storage(), own.peer()),
          nowNanos + PAUSE_NANOS,
          outcome -> {});
    }
    String url = own == null ? "" : own.client();
    if (isDue(view.members(), url)) {
      submit(new Command.AnnounceAddress(parts.self(), url), nowNanos);
    }
    Bytes key = parts.publicKey().get();
    if (key != null && isDue(view.members(), key)) {
      submit(new Command.PublishKey(parts.self(), key), nowNanos);
    }
  }

  private void recordSent(long nowNanos) {
    sent = true;
    sentAtNanos = nowNanos;
  }

  /**
   * Whether the membership lists this node, with its current storage id, at a different peer
   * address. The first membership has no addresses, because the members take them from their
   * options.
   */
  private static boolean hasMoved(Membership membership, MemberInfo own) {
    MemberInfo known = membership.contact(own.id());
    return known != null
        && known.storage().equals(own.storage())
        && !known.peer().equals(own.peer());
  }

  private void submit(Command command, long nowNanos) {
    recordSent(nowNanos);
    router.submitAlways(
        new Request(principal, null, command), nowNanos + PAUSE_NANOS, result -> {});
  }

  private boolean isDue(MemberTable members, String url) {
    NodeId self = parts.self();
    return !url.isEmpty() && members.mayHaveAddress(self) && !url.equals(members.address(self));
  }

  private boolean isDue(MemberTable members, Bytes key) {
    MemberPublicKey inUse = members.keys().inUse(parts.self());
    boolean known = inUse != null && inUse.bytes().equals(key);
    return !known && members.mayPublish(parts.self(), key);
  }

  private @Nullable MemberInfo own() {
    for (MemberInfo contact : parts.contacts().get()) {
      if (contact.id().equals(parts.self())) {
        return contact;
      }
    }
    return null;
  }
}
