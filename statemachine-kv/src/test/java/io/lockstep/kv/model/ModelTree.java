package io.lockstep.kv.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.ChildNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.kv.command.WriteOutcome.StepResult;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.model.ModelSessions.Session;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Contract (ZooKeeper's protocol): the nodes. It knows only the ids of {@code TreeGenerator}. */
final class ModelTree {
  private static final long NEVER = Long.MAX_VALUE;
  private static final List<String> BUILT_IN =
      List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota");

  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final TreeError error;

    Refusal(TreeError error) {
      super(null, null, false, false);
      this.error = error;
    }
  }

  private final KvModel model;
  private final long initialWeight;
  TreeMap<String, ModelNode> nodes = new TreeMap<>();
  List<Identity> identities = List.of();
  private @Nullable Session writer;

  /** The address of the client without a session; otherwise empty. */
  private String editor = "";

  ModelTree(KvModel model) {
    this.model = model;
    BUILT_IN.forEach(path -> nodes.put(path, new ModelNode()));
    BUILT_IN.forEach(path -> node(path).cversion = -children(path).size());
    node("/zookeeper/config").acl = acl(List.of(new AclEntry(1, Identity.ANYONE)));
    node("/zookeeper/config").aversion = -1;
    initialWeight = weightOfNodes();
  }

  Result write(WriteTree command, Session session) {
    identities = command.identities();
    writer = session;
    String client = model.clock.principal;
    boolean owns = client.equals(session.owner) || mayOwn(client, session);
    if (owns) {
      session.owner = client;
      model.access.setOwner(session.lease, client);
    }
    List<WriteOutcome> outcomes = new ArrayList<>();
    for (TreeWrite write : command.writes()) {
      outcomes.add(
          owns || write.onlyRemoves() && !write.steps().isEmpty()
              ? write(write)
              : new WriteOutcome.Refused(model.revision(), 0, TreeError.NO_AUTH));
    }
    return new TreeResult.Written(outcomes);
  }

  boolean mayOwn(String client, Session session) {
    return nodes.keySet().stream()
        .filter(path -> node(path).owner == session.lease.index())
        .allMatch(path -> roleAllows(client, Verb.WRITE, path));
  }

  private boolean roleAllows(String client, Verb verb, String path) {
    KeyRange subtree = KeyRange.prefix(Bytes.utf8(path.equals("/") ? path : path + "/"));
    return !model.access.isEnforcedFor(client)
        || model.access.allows(client, new Need.OnName(ObjectKind.TREE, verb, Bytes.utf8(path)))
        || model.access.allows(client, new Need.OnRange(ObjectKind.TREE, verb, subtree));
  }

  /** The generated permissions cover the whole tree, or the subtree of a child of the root. */
  private boolean sees(String path) {
    String client = model.clock.principal;
    return Stream.of(Verb.values()).anyMatch(verb -> roleAllows(client, verb, path))
        || path.equals("/") && Stream.of("/a", "/b").anyMatch(this::sees)
        || path.equals("/zookeeper/config")
        || !path.equals("/") && BUILT_IN.contains(path) && model.access.isKnown(client);
  }

  private void requireRole(String path) {
    require(roleAllows(model.clock.principal, Verb.WRITE, path), TreeError.NO_AUTH);
  }

  private WriteOutcome write(TreeWrite write) {
    TreeMap<String, ModelNode> saved = new TreeMap<>();
    nodes.forEach((path, node) -> saved.put(path, node.copy()));
    var answers = List.copyOf(model.answers.all);
    List<StepResult> results = new ArrayList<>();
    try {
      write.steps().forEach(step -> results.add(apply(step)));
      if (!write.onlyRemoves() && model.quotaRefusal(model.history.openWeight()) != null) {
        long free = write.steps().stream().takeWhile(TreeStep::addsNothing).count();
        results.subList((int) free, results.size()).clear();
        throw new Refusal(TreeError.QUOTA_EXCEEDED);
      }
    } catch (Refusal e) {
      nodes = saved;
      model.answers.all.clear();
      model.answers.all.addAll(answers);
      model.history.discardOpenEvents();
      return new WriteOutcome.Refused(model.revision(), results.size(), e.error);
    }
    model.history.close();
    return new WriteOutcome.Applied(model.revision(), results);
  }

  Result revert(RestoreBatch command) {
    long kept = command.keptRevision();
    for (long named : List.of(kept == 0 ? model.revision() : kept, command.plannedRevision())) {
      if (named <= model.history.compacted || named > model.revision()) {
        return new Failure.RevertOutOfHistory(named, model.history.compacted + 1, model.revision());
      }
    }
    TreeMap<String, ModelNode> saved = new TreeMap<>();
    nodes.forEach((path, node) -> saved.put(path, node.copy()));
    var answers = List.copyOf(model.answers.all);
    identities = command.identities();
    writer = null;
    editor = command.address();
    Result.Reverted totals = restoreAll(command);
    editor = "";
    if (totals.created() + totals.updated() == 0) {
      return totals;
    }
    Failure refusal =
        kept == 0
            ? model.quotaRefusal(model.history.openWeight())
            : new ModelReverts(model).refusalToKeep(kept);
    if (refusal == null) {
      return totals;
    }
    nodes = saved;
    model.answers.all.clear();
    model.answers.all.addAll(answers);
    model.history.discardOpenEvents();
    return refusal;
  }

  void edit(EditNodes command, TreeStep step) {
    identities = command.identities();
    writer = null;
    editor = command.address();
    try {
      apply(step);
    } finally {
      editor = "";
    }
  }

  private Result.Reverted restoreAll(RestoreBatch command) {
    Set<String> changed = new TreeSet<>();
    for (long later = command.plannedRevision() + 1; later <= model.revision(); later++) {
      for (Event event : model.history.at(later).events()) {
        if (event instanceof Event.OfNode change) {
          changed.add(change.node().path());
        }
      }
    }
    Result.Reverted totals = new Result.Reverted(0, 0, 0, 0);
    for (ZnodeRestore restore : command.nodes()) {
      String path = restore.path();
      int exists = nodes.containsKey(path) ? 1 : 0;
      try {
        boolean isCovered =
            command.path().equals("/") || (path + "/").startsWith(command.path() + "/");
        require(isValid(path) && isCovered && changed.add(path), TreeError.BAD_ARGUMENTS);
        if (exists == 1) {
          update(restore);
        } else {
          recreate(restore);
        }
        totals = totals.plus(new Result.Reverted(1 - exists, exists, 0, 0));
      } catch (Refusal e) {
        totals = totals.plus(new Result.Reverted(0, 0, 0, 1));
      }
    }
    return totals;
  }

  private void recreate(ZnodeRestore restore) {
    String path = restore.path();
    ZnodeRestore.Content content = restore.content();
    require(content != null, TreeError.NO_NODE);
    ModelNode node = new ModelNode();
    node.acl = acl(restore.acl());
    ModelNode parent = allowed(parentOf(path), AclEntry.CREATE);
    require(parent.owner == 0, TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    raiseCreated(parentOf(path), restore.siblingsCreated());
    node.ttl = content.ttlMillis();
    node.kind = content.isContainer() ? ZnodeKind.CONTAINER : ZnodeKind.PERSISTENT;
    node.kind = node.ttl > 0 ? ZnodeKind.WITH_TTL : node.kind;
    node.version = restore.used().version() + 1;
    node.aversion = restore.used().aversion() + 1;
    add(path, node, parent, content.data());
    raiseCreated(path, restore.used().created());
  }

  private void update(ZnodeRestore restore) {
    String path = restore.path();
    ZnodeRestore.Content content = restore.content();
    Acl acl = restore.acl().isEmpty() ? null : acl(restore.acl());
    require(node(path).owner == 0 && (acl != null || content != null), TreeError.BAD_ARGUMENTS);
    ModelNode node = acl == null ? node(path) : allowed(path, AclEntry.ADMIN);
    if (content != null) {
      allowed(path, AclEntry.WRITE);
      Znode old = znode(path);
      setData(node, content.data());
      node.version = Math.max(node.version, restore.used().version()) + 1;
      raiseCreated(path, restore.used().created());
      if (!content.isContainer() && content.ttlMillis() == 0) {
        node.kind = ZnodeKind.PERSISTENT;
        node.ttl = 0;
        node.due = NEVER;
      }
      report(ZnodeChange.DATA_SET, path, node.acl, Acl.OPEN, old);
    }
    if (acl != null) {
      report(ZnodeChange.ACL_SET, path, acl, Acl.OPEN, znode(path).withoutData());
      node.acl = acl;
      node.aversion = Math.max(node.aversion, restore.used().aversion()) + 1;
    }
  }

  private void raiseCreated(String path, int used) {
    ModelNode node = node(path);
    node.awaited = 0;
    while (used >= 0 && node.created <= used + children(path).size()) {
      node.created++;
      node.cversion += 2;
    }
  }

  int countNodesOf(long session) {
    return (int) nodes.values().stream().filter(node -> node.owner == session).count();
  }

  private StepResult apply(TreeStep step) {
    String path = step.path();
    boolean findsParent = step instanceof TreeStep.Create || step instanceof TreeStep.Delete;
    require(findsParent || isValid(path), TreeError.BAD_ARGUMENTS);
    switch (step) {
      case TreeStep.Create create -> {
        return create(create);
      }
      case TreeStep.Delete delete -> {
        require(hasParent(path) && !BUILT_IN.contains(path), TreeError.BAD_ARGUMENTS);
        requireRole(path);
        allowed(parentOf(path), AclEntry.DELETE);
        requireVersion(node(path).version, delete.version());
        require(children(path).isEmpty(), TreeError.NOT_EMPTY);
        remove(path, ZnodeChange.DELETED);
      }
      case TreeStep.Check check -> {
        require(sees(path), TreeError.NO_AUTH);
        requireVersion(allowed(path, AclEntry.READ).version, check.version());
      }
      case TreeStep.SetData set -> {
        requireRole(path);
        ModelNode node = allowed(path, AclEntry.WRITE);
        requireVersion(node.version, set.version());
        report(ZnodeChange.DATA_SET, path, node.acl, Acl.OPEN, znode(path));
        setData(node, set.data());
        node.version++;
        return new StepResult("", stat(path));
      }
      case TreeStep.SetAcl set -> {
        Acl acl = acl(set.acl());
        requireRole(path);
        ModelNode node = allowed(path, AclEntry.ADMIN);
        requireVersion(node.aversion, set.version());
        report(ZnodeChange.ACL_SET, path, acl, Acl.OPEN, znode(path).withoutData());
        node.acl = acl;
        node.aversion++;
        return new StepResult("", stat(path));
      }
    }
    return StepResult.NONE;
  }

  private StepResult create(TreeStep.Create create) {
    int flags = create.flags();
    require(writer != null || flags != 1 && flags != 3, TreeError.BAD_ARGUMENTS);
    boolean ttlFits = flags >= 5 ? create.ttlMillis() > 0 : create.ttlMillis() < 0;
    require(flags <= 6 && ttlFits && hasParent(create.path()), TreeError.BAD_ARGUMENTS);
    ModelNode node = new ModelNode();
    node.acl = acl(create.acl());
    int number = nodes.getOrDefault(parentOf(create.path()), new ModelNode()).created;
    boolean isNumbered = List.of(2, 3, 6).contains(flags);
    String path = create.path() + (isNumbered ? String.format(Locale.ROOT, "%010d", number) : "");
    if (!roleAllows(model.clock.principal, Verb.WRITE, path)) {
      throw new Refusal(
          sees(path) && nodes.containsKey(path) ? TreeError.NODE_EXISTS : TreeError.NO_AUTH);
    }
    ModelNode parent = allowed(parentOf(path), AclEntry.CREATE);
    require(isValid(path), TreeError.BAD_ARGUMENTS);
    require(!nodes.containsKey(path), TreeError.NODE_EXISTS);
    require(parent.owner == 0, TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    if (flags == 1 || flags == 3) {
      node.kind = ZnodeKind.EPHEMERAL;
      node.owner = Objects.requireNonNull(writer).lease.index();
    } else if (flags >= 4) {
      node.kind = flags == 4 ? ZnodeKind.CONTAINER : ZnodeKind.WITH_TTL;
      node.ttl = Math.max(0, create.ttlMillis());
    }
    add(path, node, parent, create.data());
    return new StepResult(path, stat(path));
  }

  private void add(String path, ModelNode node, ModelNode parent, @Nullable Bytes data) {
    setData(node, data);
    node.czxid = node.mzxid;
    node.pzxid = node.mzxid;
    node.ctime = node.mtime;
    parent.pzxid = node.mzxid;
    parent.created++;
    parent.cversion++;
    parent.awaited = 0;
    nodes.put(path, node);
    report(ZnodeChange.CREATED, path, node.acl, parent.acl, null);
  }

  private void setData(ModelNode node, @Nullable Bytes data) {
    node.data = data;
    node.mzxid = model.history.next();
    node.mtime = model.clock.stamp().timeMillis();
    node.due = node.ttl > 0 ? model.now + node.ttl : node.due;
  }

  private void remove(String path, ZnodeChange change) {
    ModelNode parent = node(parentOf(path));
    report(change, path, node(path).acl, parent.acl, znode(path));
    nodes.remove(path);
    parent.cversion++;
    parent.awaited = 0;
    parent.pzxid = model.history.next();
    if (parent.kind != ZnodeKind.PERSISTENT && children(parentOf(path)).isEmpty()) {
      parent.due = Math.max(parent.ttl > 0 ? parent.due : 0, model.now + 2_000);
    }
  }

  void removeNodesOf(Session session) {
    writer = session;
    nodes.keySet().stream()
        .filter(path -> node(path).owner == session.lease.index())
        .sorted(Comparator.comparing(ModelTree::key))
        .toList()
        .forEach(path -> remove(path, ZnodeChange.ENDED));
  }

  /** A command leaves due nodes to an empty entry for ten seconds. */
  void removeDue(boolean isCommand) {
    writer = null;
    if (isCommand && firstDue() >= model.now - 10_000) {
      return;
    }
    while (firstDue() < model.now) {
      Comparator<String> order = Comparator.comparingLong(this::due);
      remove(
          nodes.keySet().stream().min(order.thenComparing(ModelTree::key)).orElseThrow(),
          ZnodeChange.ENDED);
      model.history.close();
    }
  }

  long firstDue() {
    return nodes.keySet().stream().mapToLong(this::due).min().orElseThrow();
  }

  private long due(String path) {
    return node(path).due != NEVER && children(path).isEmpty() ? node(path).due : NEVER;
  }

  private void report(ZnodeChange change, String path, Acl acl, Acl parent, @Nullable Znode old) {
    long session = writer == null ? 0 : writer.lease.index();
    String address = writer == null ? editor : writer.address;
    boolean repeats = parent.equals(model.history.lastParentAcl());
    model.history.node(
        new ZnodeEvent(
            change,
            path,
            old == null ? node(path).kind : old.kind(),
            acl,
            parent,
            repeats,
            old,
            session,
            address));
  }

  /** Computes the entries itself, and takes only the object from the state machine. */
  private Acl acl(List<AclEntry> requested) {
    List<AclEntry> entries = new ArrayList<>();
    require(!requested.isEmpty(), TreeError.INVALID_ACL);
    for (AclEntry entry : requested.stream().distinct().toList()) {
      Identity id = entry.identity();
      List<Identity> named =
          switch (id.scheme()) {
            case "auth" -> identities.stream().filter(one -> !one.scheme().equals("ip")).toList();
            case "ip", "x509" -> List.of(id);
            case "sasl" -> model.level >= 6 ? List.of(id) : List.of();
            case "world" -> id.id().equals("anyone") ? List.of(id) : List.of();
            case "digest" -> id.id().split(":", 0).length == 2 ? List.of(id) : List.of();
            default -> List.of();
          };
      require(!named.isEmpty(), TreeError.INVALID_ACL);
      named.forEach(one -> entries.add(new AclEntry(entry.rights(), one)));
    }
    Acl acl =
        Objects.requireNonNull(Acl.requested(requested, identities, model.level, new WorkMeter()));
    assertEquals(entries, acl.entries());
    return acl;
  }

  ModelNode allowed(String path, int right) {
    List<Identity> all = new ArrayList<>(identities);
    all.add(Identity.ANYONE);
    if (all.contains(new Identity("ip", "10.0.0.1"))) {
      all.add(new Identity("ip", "10.0.0.0/8"));
    }
    boolean administers =
        model.access.isEnforcedFor(model.clock.principal)
            && roleAllows(model.clock.principal, Verb.ADMIN, path);
    require(
        administers
            || node(path).acl.entries().stream()
                .anyMatch(entry -> (entry.rights() & right) != 0 && all.contains(entry.identity())),
        TreeError.NO_AUTH);
    return node(path);
  }

  private ModelNode node(String path) {
    require(nodes.containsKey(path), TreeError.NO_NODE);
    return nodes.get(path);
  }

  private List<String> below(String path) {
    String prefix = path.equals("/") ? path : path + "/";
    return nodes.subMap(prefix, false, prefix + Character.MAX_VALUE, false).keySet().stream()
        .map(other -> other.substring(prefix.length()))
        .toList();
  }

  private List<String> children(String path) {
    return below(path).stream().filter(name -> !name.contains("/")).toList();
  }

  private Stat stat(String path) {
    ModelNode n = node(path);
    int length = n.data == null ? 0 : n.data.length();
    int count = children(path).size();
    return new Stat(
        n.czxid,
        n.mzxid,
        n.ctime,
        n.mtime,
        n.version,
        n.cversion,
        n.aversion,
        n.owner,
        length,
        count,
        n.pzxid);
  }

  private Znode znode(String path) {
    ModelNode n = node(path);
    return new Znode(
        key(path),
        n.czxid,
        n.ctime,
        new Znode.Content(n.data, n.version, n.mzxid, n.mtime),
        n.acl,
        n.aversion,
        new Znode.Children(children(path).size(), n.created, n.pzxid, n.awaited),
        new Znode.Lifetime(n.kind, n.owner, n.ttl, n.due));
  }

  private static Bytes key(String path) {
    int name = path.lastIndexOf('/') + 1;
    return Bytes.utf8(path.equals("/") ? "" : new StringBuilder(path).insert(name, '\0') + "");
  }

  static String parentOf(String path) {
    return path.lastIndexOf('/') == 0 ? "/" : path.substring(0, path.lastIndexOf('/'));
  }

  private static boolean hasParent(String path) {
    return path.contains("/") && !path.contains("\0");
  }

  static boolean isValid(String path) {
    return path.equals("/") || path.matches("(/(?!\\.\\.?(/|$))[^/\\x00-\\x1f\\x7f-\\x9f]+)+");
  }

  private static void requireVersion(int version, int expected) {
    require(expected == -1 || expected == version, TreeError.BAD_VERSION);
  }

  private static void require(boolean condition, TreeError error) {
    if (!condition) {
      throw new Refusal(error);
    }
  }

  long weight() {
    return weightOfNodes() - initialWeight + 1_000L * model.sessions.open.size();
  }

  private long weightOfNodes() {
    return nodes.keySet().stream().mapToLong(path -> znode(path).weightBytes()).sum();
  }

  /** Checks each read of the tree. */
  void compare(KvView view) {
    Tree tree = view.tree();
    long bytes = 0;
    for (String path : nodes.keySet()) {
      assertEquals(znode(path), tree.node(path), path);
      assertEquals(stat(path), tree.node(path).stat(), path);
      assertEquals(children(path), ChildNames.page(tree, path, null, Integer.MAX_VALUE), path);
      assertEquals(below(path).size(), tree.countBelow(path), path);
      bytes += Bytes.utf8(path).length() + stat(path).dataLength();
    }
    int ephemerals = (int) nodes.values().stream().filter(node -> node.owner != 0).count();
    assertEquals(
        new Tree.Totals(nodes.size(), ephemerals, model.sessions.open.size(), bytes),
        tree.totals());
    model.sessions.open.forEach((id, session) -> {
      assertEquals(session.deadline - model.now, view.sessionMillisLeft(id));
      assertEquals(
          nodes.keySet().stream().filter(path -> node(path).owner == id).toList(),
          tree.session(id).ephemerals("", null, Integer.MAX_VALUE));
    });
  }
}
