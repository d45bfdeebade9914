package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** The first pass of an import. It writes nothing, and names each node that cannot move. */
final class Survey implements TreeWalk.Visitor {
  private static final int DIFFERENCES_SHOWN_MAX = 20;

  final Differences differences = new Differences();
  private final String top;
  private final long zxid;
  private final Consumer<String> warnings;
  private final ZnodeBatches batches;
  private final Map<String, Integer> ephemeralsByParent = new HashMap<>();
  private final Set<Long> sessions = new HashSet<>();
  private Json lastResponse = Json.object();
  private @Nullable String changed;
  private List<String> risks = List.of();
  private long unreadable;
  private long unfit;
  private long different;
  private long missing;
  private long presentBelowRoot;
  private long bytes;
  private long historyBytes;

  /** A node that is newer than {@code zxid} counts as a change of the source. */
  Survey(
      String top,
      long zxid,
      Ensemble source,
      ZnodeBatches.Target target,
      Consumer<String> warnings) {
    this.top = top;
    this.zxid = zxid;
    this.warnings = warnings;
    batches = new ZnodeBatches(target, ZnodeBatches.COMPARE, source, this::compared);
  }

  @Override
  public void found(SourceNode node) throws InterruptedException {
    differences.add(node);
    if (node.isEphemeral()) {
      leaveOut(node);
      return;
    }
    if (!node.isAncestor() && node.lastZxid() > zxid) {
      changed = node.path();
    }
    byte[] json = node.toJson(0).toBytes();
    if (!checkAcl(node)) {
      return;
    }
    if (json.length > ZnodeBatches.NODE_BYTES_MAX && json.length > largeNodeBytesMax()
        || node.acl().size() > 1_000) {
      refuse(
          node.path(),
          "is too large: the limits are --zookeeper-request-max, 1 MiB by default, and 256 entries"
              + " in an ACL");
    } else {
      batches.add(node.path(), json);
    }
  }

  /** A body has room for the node's limit on data, which each response names. */
  private long largeNodeBytesMax() throws InterruptedException {
    batches.finish();
    long usual = 1 << 20;
    return ZnodeBatches.NODE_BYTES_MAX
        + (lastResponse.get("settings").number("request_bytes_max", usual) - usual) / 3 * 4;
  }

  private void leaveOut(SourceNode node) {
    long session = node.stat().getEphemeralOwner();
    String owner = "session 0x" + Long.toHexString(session);
    if ((top + "/").startsWith(node.path() + "/")) {
      throw CommandException.refused(
          node.path() + " is an ephemeral znode of " + owner + ": give a persistent one");
    }
    sessions.add(session);
    ephemeralsByParent.merge(SourceNode.parentOf(node.path()), 1, Integer::sum);
    warnings.accept("'" + node.path() + "' is left out: it is an ephemeral znode of " + owner);
  }

  private boolean checkAcl(SourceNode node) {
    for (ACL entry : node.acl()) {
      Id named = entry.getId();
      if (!Differences.SCHEMES.contains(named.getScheme())) {
        refuse(
            node.path(),
            "has an ACL with the scheme '" + named.getScheme() + "', which Lockstep lacks");
        return false;
      }
      if (named.getScheme().equals("digest") && String.valueOf(named.getId()).endsWith(":x")) {
        unreadable++;
        warnings.accept(
            "ZooKeeper hides the digests in the ACL of '"
                + node.path()
                + "': the import needs the right admin on that znode");
        return false;
      }
    }
    return true;
  }

  @Override
  public void denied(String path) {
    unreadable++;
    warnings.accept("the import may not read '" + path + "' in ZooKeeper");
  }

  @Override
  public void absent(String path) {
    if ((top + "/").startsWith(path + "/")) {
      throw CommandException.refused("ZooKeeper has no znode '" + path + "': check the path");
    }
    changed = path;
  }

  private void refuse(String path, String reason) {
    unfit++;
    warnings.accept("'" + path + "' " + reason);
  }

  private void compared(List<String> paths, Json response) {
    lastResponse = response;
    differences.compared(response);
    bytes += response.number("bytes");
    historyBytes += response.number("history_bytes");
    List<Json> states = response.list("states");
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i);
      String state = states.get(i).asText();
      switch (state) {
        case "missing" -> missing++;
        case "same", "same_stat" ->
            presentBelowRoot += path.length() > 1 && path.lastIndexOf('/') == 0 ? 1 : 0;
        case "different" -> {
          if (++different <= DIFFERENCES_SHOWN_MAX) {
            warnings.accept("'" + path + "' " + response.get("reasons").text(state));
          }
        }
        default -> refuse(path, response.get("reasons").text(state));
      }
    }
  }

  /** Names the differences, and throws if the import cannot succeed. */
  void finish(SourceSettings source, boolean usesSasl) throws InterruptedException {
    batches.finish();
    risks = differences.finish(source, usesSasl);
    risks.forEach(warnings);
    if (unreadable > 0) {
      throw new CommandException(
          ExitStatus.NO_PERMISSION,
          "nothing was written, because the import may not read "
              + Text.count(unreadable, "znode")
              + ". Give --zookeeper-digest-file or --zookeeper-jaas with the owners of these"
              + " znodes, or a super user");
    }
    if (unfit > 0) {
      throw CommandException.refused(
          "nothing was written, because "
              + Text.count(unfit, "znode")
              + " cannot move. Correct each, or import a --path without them");
    }
    if (different > 0
        || top.equals("/") && lastResponse.number("root_children", 0) > presentBelowRoot) {
      throw CommandException.refused(
          "nothing was written, because Lockstep has a different tree at '"
              + top
              + "'. Delete that tree in Lockstep, or import another --path");
    }
    checkQuota();
  }

  /** The history gives way to nodes once it has a quarter of the quota. */
  private void checkQuota() {
    long quota = lastResponse.number("quota_bytes");
    long state = lastResponse.number("state_bytes") + bytes;
    long history = lastResponse.number("state_history_bytes") + historyBytes;
    if (quota > 0 && missing > 0 && state + Math.min(history, quota / 4) > quota) {
      long needed = state + Math.min(history, state / 3 + 1);
      throw CommandException.refused(
          ("nothing was written, because the znodes need %s and Lockstep's quota is %s. Give each"
                  + " member a heap of twice the new quota, and run at least: lockstep limits set"
                  + " quota_bytes=%dMB")
              .formatted(Text.size(bytes), Text.size(quota), (needed >> 20) + 1));
    }
  }

  /** A node that has changed in ZooKeeper during the pass; null if there is none. */
  @Nullable String changed() {
    return changed;
  }

  /** The reasons for which clients may fail after the import. */
  List<String> risks() {
    return risks;
  }

  /** The nodes that the import must write. */
  long missing() {
    return missing;
  }

  /** What the missing nodes add to Lockstep's quota. */
  long bytes() {
    return bytes;
  }

  int ephemeralsBelow(String parent) {
    return ephemeralsByParent.getOrDefault(parent, 0);
  }

  long ephemerals() {
    return ephemeralsByParent.values().stream().mapToLong(count -> count).sum();
  }

  int sessions() {
    return sessions.size();
  }
}
