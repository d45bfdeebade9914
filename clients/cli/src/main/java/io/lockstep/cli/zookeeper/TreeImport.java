package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.RevisionRaise;
import io.lockstep.client.Json;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The three passes over ZooKeeper's tree: it is checked, copied and compared. For one thread. */
final class TreeImport {
  private final Ensemble source;
  private final ZnodeBatches.Target target;
  private final String top;
  private final boolean opensAcls;
  private volatile Supplier<String> progress = () -> "connecting to ZooKeeper";
  private long zxid;
  private long nodes;
  private long fingerprint;
  private long written;
  private long unreadable;
  private long revision;

  TreeImport(Ensemble source, ZnodeBatches.Target target, String top, boolean opensAcls) {
    this.opensAcls = opensAcls;
    this.source = source;
    this.target = target;
    this.top = top;
  }

  /** Describes the present work. Any thread may ask. */
  String progress() {
    return progress.get();
  }

  /** Writes nothing, and throws if the import cannot succeed. */
  Survey check(SourceSettings settings, boolean usesSasl, Consumer<String> warnings)
      throws IOException, InterruptedException {
    zxid = source.sync();
    if (zxid > RevisionRaise.SOURCE_MAX) {
      throw CommandException.refused(
          "ZooKeeper's zxid is 0x" + Long.toHexString(zxid) + ", but Lockstep's limit is 2^52");
    }
    Survey survey = new Survey(top, zxid, source, target, warnings);
    TreeWalk walk = new TreeWalk(source, opensAcls, survey);
    progress = () -> "checking znodes: " + walk.nodes();
    walk.run(top);
    new TreeWalk(source, false, new SystemNodes(survey.differences)).run(SourceNode.SYSTEM);
    survey.finish(settings, usesSasl);
    nodes = walk.nodes();
    fingerprint = walk.fingerprint();
    return survey;
  }

  void copy(Survey survey) throws IOException, InterruptedException {
    // The ancestors may be newer than the subtree.
    RevisionRaise.above(target.api(), source.sync());
    pass(
        "copying", ZnodeBatches.IMPORT, survey, (paths, json) -> written += json.number("written"));
  }

  void compare(Survey survey) throws IOException, InterruptedException {
    source.sync();
    pass("comparing", ZnodeBatches.COMPARE, survey, this::compared);
  }

  private void compared(List<String> paths, Json response) {
    revision = response.number("revision");
    List<Json> states = response.list("states");
    for (int i = 0; i < paths.size(); i++) {
      String state = states.get(i).asText();
      if (state.equals("same_stat")) {
        unreadable++;
      } else if (!state.equals("same")) {
        throw CommandException.refused(
            ("'%s' differs after the import. Stop the clients of both sides, delete '%s' in"
                    + " Lockstep, and repeat the import")
                .formatted(paths.get(i), top));
      }
    }
  }

  private void pass(
      String activity, String route, Survey survey, BiConsumer<List<String>, Json> listener)
      throws IOException, InterruptedException {
    ZnodeBatches batches = new ZnodeBatches(target, route, source, listener);
    TreeWalk walk = new TreeWalk(source, opensAcls, new Unchanged(survey, batches));
    long total = nodes;
    progress = () -> activity + " znodes: " + walk.nodes() + " of " + total;
    walk.run(top);
    if (walk.fingerprint() != fingerprint) {
      throw changed("an ACL or a znode of '" + top + "'");
    }
    batches.finish();
  }

  private CommandException changed(String what) {
    return CommandException.refused(
        ("%s has changed in ZooKeeper during the import. Stop ZooKeeper's clients, wait until their"
                + " sessions have ended, delete '%s' in Lockstep, and repeat the import")
            .formatted(what, top));
  }

  /** Reports the nodes below {@code /zookeeper}. */
  private record SystemNodes(Differences differences) implements TreeWalk.Visitor {
    @Override
    public void found(SourceNode node) {
      differences.addOfSystem(node);
    }

    @Override
    public void denied(String path) {
      if (path.startsWith(SourceNode.SYSTEM + "/") && !path.equals("/zookeeper/config")) {
        differences.leftOut(path);
      }
    }

    @Override
    public void absent(String path) {}
  }

  /** Passes the nodes on as long as they are those of the first pass. */
  private final class Unchanged implements TreeWalk.Visitor {
    private final Survey survey;
    private final ZnodeBatches batches;

    Unchanged(Survey survey, ZnodeBatches batches) {
      this.survey = survey;
      this.batches = batches;
    }

    @Override
    public void found(SourceNode node) throws InterruptedException {
      if (node.isEphemeral()) {
        return;
      }
      if (!node.isAncestor() && node.lastZxid() > zxid) {
        throw changed("'" + node.path() + "'");
      }
      batches.add(node.path(), node.toJson(survey.ephemeralsBelow(node.path())).toBytes());
    }

    @Override
    public void denied(String path) {
      throw changed("the ACL of '" + path + "'");
    }

    @Override
    public void absent(String path) {
      throw changed("'" + path + "'");
    }
  }

  /** The persistent nodes of the subtree. */
  long nodes() {
    return nodes;
  }

  /** ZooKeeper's zxid at the start. */
  long zxid() {
    return zxid;
  }

  long written() {
    return written;
  }

  /** The nodes whose ACL in Lockstep has allowed only a comparison of the {@code Stat}. */
  long unreadable() {
    return unreadable;
  }

  /** Lockstep's revision at the end of the comparison. */
  long revision() {
    return revision;
  }
}
