package io.lockstep.http.tree;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.apply.Authorization;
import io.lockstep.kv.apply.ZnodeRevertPlan;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeWrite;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.SubtreeSize;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.work.WorkMeter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One request's view of the tree: checks what its client may see, and runs long reads in steps. */
final class TreeReader {
  /** About half a millisecond. */
  private static final long STEP_UNITS = 500_000;

  final Exchange exchange;
  final KvView view;
  final TreeAccess access;
  final WorkMeter meter = new WorkMeter();

  private TreeReader(Exchange exchange, KvView view, List<Identity> identities) {
    this.exchange = exchange;
    this.view = view;
    String principal = exchange.identity().get().principal().text();
    this.access = view.treeAccess(principal, TreeCaller.withUser(exchange, identities));
  }

  /** Checks the body and the media type of a request that only reads. */
  static void begin(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
  }

  /**
   * Reads the current state. The route must have read its parameters.
   *
   * @param needs the permissions that the client needs; {@code then} may require more
   */
  static void read(Reads reads, Exchange exchange, List<Need> needs, Consumer<TreeReader> then) {
    exchange.query().finish();
    List<Identity> identities = TreeCaller.identities(exchange);
    Reads.Reading reading = (x, view) -> then.accept(new TreeReader(x, view, identities));
    if (needs.isEmpty()) {
      reads.readOwn(exchange, new Consistency.Linearizable(), reading);
    } else {
      reads.read(exchange, new Consistency.Linearizable(), needs, reading);
    }
  }

  /** The permission for a node and all nodes below it. */
  static Need onSubtree(Verb verb, String path) {
    return new Need.OnRange(ObjectKind.TREE, verb, TreeAccess.subtree(path));
  }

  /** Throws unless the client's roles let it read a node. */
  void requireRole(String path) {
    requireRole(TreeAccess.Action.READ, path);
  }

  void requireRole(TreeAccess.Action action, String path) {
    Need missing = access.missing(action, path);
    if (missing != null) {
      exchange.access().require(view, new AccessCheck.ForNeed(missing));
    }
  }

  /** A node, whatever its ACL. Throws if it does not exist. */
  Znode existing(String path) {
    Znode node = view.tree().node(path);
    if (node == null) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.NODE_NOT_FOUND,
                  "the tree has no znode with this path: if it was deleted, its history shows when")
              .withHttpAdvice("GET /v1/tree/changes/PATH reads the history"));
    }
    return node;
  }

  /** A node. Throws if it does not exist, or if the client may not read it. */
  Znode readable(String path) {
    requireRole(path);
    Znode node = existing(path);
    if (!mayRead(path, node.acl())) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.ACL_DENIED,
                  "the znode's ACL does not let you read it: give digest credentials, or ask an"
                      + " administrator")
              .withHttpAdvice("send digest credentials in the header " + TreeCaller.HEADER));
    }
    return node;
  }

  /** Whether the roles let the client read a path. */
  boolean roleAllows(String path) {
    meter.search(2L + path.length() / 32);
    return access.roleAllows(TreeAccess.Action.READ, path);
  }

  /** Whether the roles and an ACL let the client read a path. */
  boolean mayRead(String path, Acl acl) {
    return roleAllows(path) && access.aclAllows(TreeAccess.Action.READ, path, acl, meter);
  }

  /** The command for steps of this client. */
  EditNodes edit(String path, long seenRevision, List<TreeStep> steps) {
    return new EditNodes(
        path, exchange.address(), access.identities(), seenRevision, new TreeWrite(steps));
  }

  /** Plans a revert from the path {@code from} on. */
  ZnodeRevertPlan plan(ZnodeRevertPlan.Target target, String from) {
    return new ZnodeRevertPlan(view.events(), view.tree(), access, target, from, meter);
  }

  /** Whether the client has a permission, or permissions are not enforced. */
  boolean may(Need need) {
    Authorization client = exchange.access().reader(view);
    return client == null || client.allows(need);
  }

  /** The size of a subtree, or of its top alone if the client's roles do not cover all of it. */
  SubtreeSize sizeOf(Znode node) {
    if (!access.roleCoversSubtree(Verb.READ, node.path())) {
      return new SubtreeSize(1, node.weightBytes());
    }
    meter.search(node.children().count() == 0 ? 0 : 8L + node.key().length() / 16);
    return SubtreeSize.of(view.tree(), node);
  }

  /**
   * Calls {@code advance} until it returns false, and then {@code done}. Other requests run between
   * two steps. {@code advance} charges {@link #meter} for all work beyond a visit.
   */
  void inSteps(BooleanSupplier advance, Runnable done) {
    long end = meter.units() + STEP_UNITS;
    while (meter.units() < end) {
      meter.visit(1);
      if (!advance.getAsBoolean()) {
        done.run();
        return;
      }
    }
    exchange.later(() -> inSteps(advance, done));
  }

  /** Begins a response with status 200. */
  ListResponse response() {
    return new ListResponse(exchange, view.revision()).then(JsonWriter::begin);
  }

  /** Ends a {@link #response} with the revision, and sends it. */
  void send(ListResponse response) {
    response.then(json -> json.field("revision", view.revision()).end()).send();
  }
}
