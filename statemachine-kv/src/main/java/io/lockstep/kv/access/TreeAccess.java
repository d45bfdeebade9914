package io.lockstep.kv.access;

import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one client may do in the tree. Its roles and the node's ACL must both allow an
 * action. Immutable. A check of the roles takes O(log n) in the number of permissions.
 *
 * <ul>
 *   <li>A permission for the prefix {@code /a/} covers the node {@code /a} and all nodes below it.
 *   <li>Roles count only if the {@link AuthMode} enforces them for the client. Then {@link
 *       Verb#ADMIN} on a node overrides the node's ACL. {@link Principal#ADMINISTRATOR} overrides
 *       ACLs in every mode.
 *   <li>A client may see whether the ancestors of its nodes exist.
 *   <li>Each user may read the nodes that ZooKeeper itself has below the root.
 * </ul>
 */
public final class TreeAccess {
  /** An action on one node, with the verb of a role and the rights of an ACL that allow it. */
  public enum Action {
    /** Learn whether the node exists, and see its {@code Stat}. */
    EXISTS(Verb.READ, AclEntry.READ),
    /** Read the data, or list the names of the children. */
    READ(Verb.READ, AclEntry.READ),
    READ_ACL(Verb.READ, AclEntry.READ | AclEntry.ADMIN),
    /** The role must cover the new node, and the ACL is that of its parent. */
    CREATE(Verb.WRITE, AclEntry.CREATE),
    /** The role must cover the node, and the ACL is that of its parent. */
    DELETE(Verb.WRITE, AclEntry.DELETE),
    SET_DATA(Verb.WRITE, AclEntry.WRITE),
    SET_ACL(Verb.WRITE, AclEntry.ADMIN);

    private final Verb verb;
    private final int rights;

    Action(Verb verb, int rights) {
      this.verb = verb;
      this.rights = rights;
    }

    /** The action of a step. */
    public static Action of(TreeStep step) {
      return switch (step) {
        case TreeStep.Create _ -> CREATE;
        case TreeStep.Delete _ -> DELETE;
        case TreeStep.SetData _ -> SET_DATA;
        case TreeStep.SetAcl _ -> SET_ACL;
        case TreeStep.Check _ -> EXISTS;
      };
    }

    /** The permission for this action on one node. */
    public Need need(String path) {
      return new Need.OnName(ObjectKind.TREE, verb, Bytes.utf8(path));
    }

    /** The node whose ACL decides about this action on {@code path}. */
    public String aclPath(String path) {
      return this == CREATE || this == DELETE ? ZnodePaths.parentOf(path) : path;
    }
  }

  private final Rights rights;
  private final boolean isEnforced;
  private final boolean isLocalAdministrator;
  private final List<Identity> identities;

  /**
   * The access of a client under the users and roles of {@code table}.
   *
   * @param principal the text of a {@link Principal}
   * @param clusterTimeMillis the time at which the client's token must be valid
   * @param identities for ACLs. That of a user counts only while {@code principal} is valid
   */
  public TreeAccess(
      AccessTable table, String principal, long clusterTimeMillis, List<Identity> identities) {
    this.rights = table.rights(principal, clusterTimeMillis);
    this.isEnforced = table.isEnforcedFor(principal);
    this.isLocalAdministrator = principal.equals(Principal.ADMINISTRATOR.text());
    this.identities = rights.isKnown() ? identities : withoutUser(identities);
  }

  private static List<Identity> withoutUser(List<Identity> identities) {
    for (Identity identity : identities) {
      if (identity.isOfUser()) {
        return identities.stream().filter(one -> !one.isOfUser()).toList();
      }
    }
    return identities;
  }

  public List<Identity> identities() {
    return identities;
  }

  /** See {@link Rights#permissionCount}. */
  public int permissionCount() {
    return rights.permissionCount();
  }

  /** Whether the roles have any permission for the tree, in any mode. */
  public boolean hasAnyPermission() {
    return leadsToOwnNodes(ZnodePaths.ROOT);
  }

  /** Whether the roles and the ACL allow an action. {@code acl} is of {@link Action#aclPath}. */
  public boolean allows(Action action, String path, Acl acl) {
    return roleAllows(action, path)
        && (acl.allows(action.rights, identities) || overridesAcl(action.aclPath(path)));
  }

  /** Whether the ACL alone allows an action. Charges for the comparisons. */
  public boolean aclAllows(Action action, String path, Acl acl, WorkMeter meter) {
    meter.visit(acl.visitsOfCheck(identities));
    return acl.allows(action.rights, identities) || overridesAcl(action.aclPath(path));
  }

  /** Whether the roles alone allow an action. They always do unless they are enforced. */
  public boolean roleAllows(Action action, String path) {
    return !isEnforced || missing(action, path) == null;
  }

  /** As {@link #roleAllows(Action, String)}, and charges for the searches. */
  public boolean roleAllows(Action action, String path, WorkMeter meter) {
    meter.visit(isEnforced ? 16L + path.length() / 8 : 0);
    return roleAllows(action, path);
  }

  /**
   * Whether the roles allow writing each of these paths. Each step passes at least one path, and
   * all other paths of the same permission.
   */
  public boolean roleAllowsWritingAll(OrderedMap<String, ?> paths, WorkMeter meter) {
    String path = paths.firstKey();
    while (path != null && roleAllows(Action.SET_DATA, path, meter)) {
      KeyRange range = rights.allowedRange(ObjectKind.TREE, Verb.WRITE, Bytes.utf8(path));
      String next = path + '\0';
      if (range != null) {
        Bytes end = range.end();
        if (end == null) {
          return true;
        }
        next = Collections.max(List.of(next, end.utf8()));
      }
      path = paths.startingAt(next).firstKey();
    }
    return path == null;
  }

  /** Whether the roles allow {@code verb} on a node and on all possible nodes below it. */
  public boolean roleCoversSubtree(Verb verb, String path) {
    return !isEnforced || missingOnSubtree(verb, path) == null;
  }

  /** The permission that the roles lack for an action, in any mode; null if they lack none. */
  public @Nullable Need missing(Action action, String path) {
    boolean allowed =
        covers(action.verb, path)
            || action.verb == Verb.READ && isPublic(path)
            || action == Action.EXISTS && leadsToOwnNodes(path);
    return allowed ? null : action.need(path);
  }

  /** The permission that the roles lack for a whole subtree, in any mode; null if none. */
  public @Nullable Need missingOnSubtree(Verb verb, String path) {
    KeyRange subtree = subtree(path);
    return rights.allowsAll(ObjectKind.TREE, verb, subtree)
        ? null
        : new Need.OnRange(ObjectKind.TREE, verb, subtree);
  }

  /**
   * Finds a node for one of the actions that read. The roles are checked first, so a client does
   * not learn which nodes exist outside its roles.
   */
  public Tree.Lookup read(Tree tree, Action action, String path) {
    if (!roleAllows(action, path)) {
      return new Tree.Refused(TreeError.NO_AUTH);
    }
    Znode node = tree.node(path);
    if (node == null) {
      return new Tree.Refused(TreeError.NO_NODE);
    }
    return node.acl().allows(action.rights, identities) || overridesAcl(path)
        ? new Tree.Found(node)
        : new Tree.Refused(TreeError.NO_AUTH);
  }

  /** Whether the digests in a node's ACL are hidden, because the client may not change the ACL. */
  public boolean hidesDigests(String path, Acl acl) {
    return !allows(Action.SET_ACL, path, acl);
  }

  /** The entries of a node's ACL as the client may see them. */
  public List<AclEntry> entriesOf(String path, Acl acl) {
    return hidesDigests(path, acl)
        ? acl.entries().stream()
            .map(entry -> new AclEntry(entry.rights(), entry.identity().withoutDigest()))
            .toList()
        : acl.entries();
  }

  /** The names of a permission for a node and all nodes below it. */
  public static KeyRange subtree(String path) {
    return KeyRange.prefix(Bytes.utf8(path.equals(ZnodePaths.ROOT) ? path : path + '/'));
  }

  private boolean overridesAcl(String path) {
    return isLocalAdministrator || isEnforced && covers(Verb.ADMIN, path);
  }

  private boolean covers(Verb verb, String path) {
    // As in ZooKeeper, the empty path names the root.
    return rights.allows(ObjectKind.TREE, verb, Bytes.utf8(path.isEmpty() ? ZnodePaths.ROOT : path))
        || rights.allowsAll(ObjectKind.TREE, verb, subtree(path));
  }

  /** Curator reads the configuration of the ensemble, which is empty, on each connection. */
  private boolean isPublic(String path) {
    return path.equals(ZnodePaths.CONFIG)
        || rights.isKnown() && ZnodePaths.isBuiltIn(path) && !path.equals(ZnodePaths.ROOT);
  }

  /** Whether the client has any permission on this node, or on a node below it. */
  private boolean leadsToOwnNodes(String path) {
    KeyRange subtree = subtree(path);
    for (Verb verb : Verb.values()) {
      if (covers(verb, path) || rights.allowsAny(ObjectKind.TREE, verb, subtree)) {
        return true;
      }
    }
    return false;
  }
}
