package io.lockstep.zookeeper.access;

import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/**
 * The identities of one connection for ACLs. The digest of a user's secret is an unsalted hash, so
 * log entries get it only after an ACL has shown that it has the same one. Owned by the loop.
 */
public final class Identities {
  private List<Identity> all = List.of();
  private List<Identity> forLog = List.of();

  /** The digests of tokens, the oldest first. */
  private final SequencedSet<Identity> ofTokens = new LinkedHashSet<>();

  /** A client may replace its token for ever, so the digests of old tokens give way. */
  public void makeRoomForToken(Identity digest) {
    ofTokens.addLast(digest);
    // A login adds the digest and the identity of its user.
    while (ofTokens.size() > 1 && all.size() + 2 > TreeLimits.IDENTITIES_MAX) {
      Identity oldest = ofTokens.removeFirst();
      all = all.stream().filter(one -> !one.equals(oldest)).toList();
      forLog = forLog.stream().filter(one -> !one.equals(oldest)).toList();
    }
  }

  /** The identities for reads. */
  public List<Identity> all() {
    return all;
  }

  /** The identities for writes. */
  public List<Identity> forLog() {
    return forLog;
  }

  /** Returns false if the identity is too long, or the connection has too many. */
  public boolean add(Identity identity) {
    boolean fits = addForReads(identity);
    forLog = fits ? with(forLog, identity) : forLog;
    return fits;
  }

  /** As {@link #add}, for a login of {@code user}. It replaces the identity of an earlier user. */
  public boolean addLogin(String user, Identity digest) {
    all = all.stream().filter(one -> !one.isOfUser()).toList();
    forLog = forLog.stream().filter(one -> !one.isOfUser()).toList();
    return addForReads(digest) && add(Identity.ofUser(user));
  }

  /**
   * Adds the withheld digests that a refused write may have lacked. Returns whether there are any,
   * so that the write must be submitted again.
   *
   * @param failed the step that has got {@code NoAuth}
   */
  public boolean revealFor(Tree tree, List<TreeStep> steps, TreeStep failed) {
    int before = forLog.size();
    if (before == all.size()) {
      return false;
    }
    // A session of another user refuses a write before any check of its path.
    String path = failed.path();
    Znode node = ZnodePaths.hasParent(path) ? tree.node(Action.of(failed).aclPath(path)) : null;
    if (node != null) {
      reveal(node.acl().entries());
    }
    for (TreeStep step : steps) {
      if (step instanceof TreeStep.Create create) {
        reveal(create.acl());
      } else if (step instanceof TreeStep.SetAcl set) {
        reveal(set.acl());
      }
    }
    return forLog.size() > before;
  }

  private void reveal(List<AclEntry> acl) {
    for (AclEntry entry : acl) {
      forLog = all.contains(entry.identity()) ? with(forLog, entry.identity()) : forLog;
    }
  }

  private boolean addForReads(Identity identity) {
    boolean fits =
        all.contains(identity)
            || all.size() < TreeLimits.IDENTITIES_MAX
                && Bytes.utf8(identity.id()).length() <= TreeLimits.ID_BYTES_MAX;
    all = fits ? with(all, identity) : all;
    return fits;
  }

  private static List<Identity> with(List<Identity> list, Identity identity) {
    return list.contains(identity)
        ? list
        : Stream.concat(list.stream(), Stream.of(identity)).toList();
  }
}
