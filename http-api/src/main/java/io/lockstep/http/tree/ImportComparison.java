package io.lockstep.http.tree;

import io.lockstep.frontend.request.ImportProblems;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.PlainPorts;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.apply.ImportCheck;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.service.ClientPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares the nodes of one request with one state, in steps, and writes the response. */
final class ImportComparison {
  /** Covers the fixed size of an event, the client's address, and a share of the revision. */
  private static final long EVENT_BYTES = 200;

  private final TreeReader reader;
  private final KvView view;
  private final TreeBodies bodies;
  private final List<ImportedNode> nodes;
  private final ImportCheck check;
  private final List<ImportState> states = new ArrayList<>();
  private final Set<String> users = new TreeSet<>();
  private long bytes;
  private long historyBytes;

  ImportComparison(TreeReader reader, TreeBodies bodies, List<ImportedNode> nodes) {
    this.bodies = bodies;
    this.reader = reader;
    this.view = reader.view;
    this.nodes = nodes;
    check = new ImportCheck(reader.access, view.level(), reader.meter);
  }

  void run() {
    reader.inSteps(this::compareNext, this::respond);
  }

  private boolean compareNext() {
    if (states.size() == nodes.size()) {
      return false;
    }
    ImportedNode node = nodes.get(states.size());
    node.acl().forEach(entry -> noteUser(entry.identity()));
    ImportCheck.Verdict verdict =
        bodies.isTooLarge(node.data())
            ? new ImportCheck.Verdict(ImportState.TOO_LARGE, null)
            : check.check(view.tree(), node);
    states.add(verdict.state());
    if (verdict.node() != null) {
      count(verdict.node());
    }
    return true;
  }

  /**
   * While permissions are enforced, a digest with the name of a user must have the secret of that
   * user.
   */
  private void noteUser(Identity named) {
    if (named.scheme().equals(Identity.DIGEST) && view.access().mode().enforces()) {
      reader.meter.search(1);
      String name = named.id().split(":", 2)[0];
      if (view.access().user(name) != null) {
        users.add(name);
      }
    }
  }

  /** Writes the settings that decide whether ZooKeeper's clients work after the import. */
  private void writeSettings(JsonWriter json) {
    ClientPorts ports = bodies.coordinator().ports();
    boolean hasOnlyPlainPort = ports.zooKeeperTls().isEmpty();
    Principal client =
        hasOnlyPlainPort ? PlainPorts.anonymousAt(ports.zooKeeperPlain()) : Principal.ANONYMOUS;
    json.name("settings")
        .begin()
        .field("tls_port", !ports.zooKeeperTls().isEmpty())
        .field("plain_port", !ports.zooKeeperPlain().isEmpty())
        .field("sasl", ports.servesSasl())
        .field("sasl_required", ports.requiresSasl())
        .field("request_bytes_max", bodies.dataBytesMax())
        .field("timeout_ms_max", ports.timeoutMillisMax())
        .field("enforced", view.access().isEnforcedFor(client.text()))
        .end();
    json.name("digest_users").beginArray();
    users.forEach(json::value);
    json.endArray();
  }

  private void count(Znode node) {
    bytes += node.weightBytes();
    // An event has the ACL of the node, and perhaps that of its parent.
    long event = EVENT_BYTES + node.key().length() + 2 * node.acl().weightBytes();
    if (historyBytes == 0) {
      historyBytes = EventLog.weightOfAppend(event);
    } else if (!view.tree().sessions().isEmpty()) {
      historyBytes += EventLog.weightOfChange(event);
    }
  }

  private void respond() {
    Exchange exchange = reader.exchange;
    JsonWriter json = exchange.json().begin().name("states").beginArray();
    states.forEach(state -> json.value(ImportProblems.name(state)));
    json.endArray().name("reasons").begin();
    states.stream()
        .distinct()
        .forEach(state -> json.field(ImportProblems.name(state), ImportProblems.reason(state)));
    json.end().field("bytes", bytes).field("history_bytes", historyBytes);
    long history = view.events().weightBytes();
    json.field("state_bytes", view.usedBytes() - history).field("state_history_bytes", history);
    json.field("quota_bytes", view.limits().quotaBytes());
    writeSettings(json);
    if (reader.access.read(view.tree(), TreeAccess.Action.READ, ZnodePaths.ROOT)
        instanceof Tree.Found(Znode root)) {
      json.field("root_children", root.children().count() - 1L);
    }
    exchange.answer(200, view.revision(), json.field("revision", view.revision()).end());
  }
}
