package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.keys.ChangePage;
import io.lockstep.http.keys.ChangeQuery;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.work.WorkMeter;
import java.util.List;

/** {@code GET /v1/tree/changes/{path}}: lists the past changes of a node or a subtree. */
public final class ZnodeChangesResource {
  private final Reads reads;

  public ZnodeChangesResource(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = TreeTargets.path(exchange);
    boolean subtree = exchange.query().flag("subtree");
    ChangeQuery wanted = ChangeQuery.of(exchange);
    TreeReader.read(
        reads,
        exchange,
        subtree ? List.of(TreeReader.onSubtree(Verb.READ, path)) : List.of(),
        reader -> {
          reader.requireRole(path);
          new ChangePage(exchange, reader.view, wanted, new Changes(reader, path, subtree))
              .search();
        });
  }

  private static final class Changes implements ChangePage.Subject {
    private final TreeReader reader;
    private final String path;
    private final boolean subtree;
    private int hidden;

    Changes(TreeReader reader, String path, boolean subtree) {
      this.reader = reader;
      this.path = path;
      this.subtree = subtree;
    }

    @Override
    public boolean isData() {
      return true;
    }

    @Override
    public boolean selects(Event event, WorkMeter meter) {
      if (!(event instanceof Event.OfNode ofNode)) {
        return false;
      }
      ZnodeEvent change = ofNode.node();
      meter.bytes(path.length());
      if (!(subtree ? ZnodePaths.isWithin(change.path(), path) : change.path().equals(path))) {
        return false;
      }
      meter.search(change.path().length() / 32);
      // A reader that an ACL has locked out may see who has done that.
      Znode previous = change.change() == ZnodeChange.ACL_SET ? change.previous() : null;
      boolean isReadable =
          allows(change, change.acl(), meter)
              || previous != null && allows(change, previous.acl(), meter);
      hidden += isReadable ? 0 : 1;
      return isReadable;
    }

    private boolean allows(ZnodeEvent change, Acl acl, WorkMeter meter) {
      return reader.access.aclAllows(TreeAccess.Action.READ, change.path(), acl, meter);
    }

    @Override
    public void write(JsonWriter json, Event event) {
      ZnodeEvent change = ((Event.OfNode) event).node();
      json.field("type", typeOf(change.change()))
          .field("path", change.path())
          .field("kind", TreeFields.kind(change.kind()));
      if (change.session() != 0) {
        json.field("session", TreeTargets.sessionText(change.session()));
      }
      if (!change.address().isEmpty()) {
        json.field("address", change.address());
      }
      Znode previous = change.previous();
      boolean setsAcl = change.change() == ZnodeChange.ACL_SET;
      if (previous == null || setsAcl && allows(change, change.acl(), reader.meter)) {
        TreeFields.acl(json, change.acl());
      }
      if (previous != null && (!setsAcl || allows(change, previous.acl(), reader.meter))) {
        json.name("previous").begin();
        json.field("version", previous.content().version()).field("aversion", previous.aversion());
        TreeFields.acl(setsAcl ? json : TreeFields.data(json, previous.data()), previous.acl());
        json.end();
      }
    }

    @Override
    public void writeTotals(JsonWriter json) {
      json.field("hidden", hidden);
    }

    private static String typeOf(ZnodeChange change) {
      return switch (change) {
        case CREATED -> "create";
        case DATA_SET -> "set-data";
        case ACL_SET -> "set-acl";
        case DELETED -> "delete";
        case ENDED -> "expire";
      };
    }
  }
}
