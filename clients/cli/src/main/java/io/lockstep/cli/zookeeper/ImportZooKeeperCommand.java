package io.lockstep.cli.zookeeper;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Json;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep import-zookeeper}. */
@Command(
    description = {
      "Copy a tree of ZooKeeper with its data, ACLs and versions.",
      "Stop ZooKeeper's clients first. The command checks each znode before it writes any, and"
          + " compares both sides at the end. It raises Lockstep's revision above ZooKeeper's zxid,"
          + " which compacts Lockstep's history. It changes nothing in ZooKeeper, and leaves out"
          + " ephemeral znodes. Repeat it after an interruption."
    },
    footer = "Example: lockstep import-zookeeper zk1:2181,zk2:2181,zk3:2181 --path /hbase")
public final class ImportZooKeeperCommand extends ClusterCommand {
  /** The import's own session is idle while a probe waits for a server. */
  private static final int PROBE_MILLIS_MAX = 10_000;

  @Mixin final ZooKeeperOptions options = new ZooKeeperOptions();

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Copy only this znode, its subtree and its ancestors. Default: the whole tree.")
  String path = "/";

  @Option(names = "--dry-run", description = "Check both sides, and write nothing.")
  boolean dryRun;

  @Option(
      names = "--open-acls",
      description =
          "Give each znode an ACL that allows everything to everyone. Use this for a ZooKeeper"
              + " with skipACL=yes.")
  boolean opensAcls;

  @Override
  protected int run() throws IOException, InterruptedException {
    ConnectString servers = ConnectString.parse(options.connectString);
    String top = servers.resolve(path);
    List<String> credentials = options.digests.credentials();
    SSLContext tls = options.tlsContext();
    SaslCredentials sasl =
        options.jaas == null ? null : new SaslCredentials(options.jaas, options.service);
    int timeoutMillis =
        (int) Math.max(1, Math.min(PROBE_MILLIS_MAX, settings().timeout().toMillis()));
    try (Ensemble source =
        new Ensemble(servers.hosts(), tls, credentials, sasl, settings().timeout())) {
      TreeImport passes =
          new TreeImport(source, new ZnodeBatches.Target(api(), credentials), top, opensAcls);
      Survey survey;
      try (Progress progress = output().progress(passes::progress)) {
        Consumer<String> warnings =
            message -> {
              progress.erase();
              output().warn(message);
            };
        survey =
            passes.check(
                new SourceSettings(servers.hosts(), tls, timeoutMillis), sasl != null, warnings);
        checkClients(survey, warnings);
        if (!dryRun) {
          passes.copy(survey);
          passes.compare(survey);
        }
      }
      report(top, passes, survey);
      return ExitStatus.OK;
    }
  }

  private void checkClients(Survey survey, Consumer<String> warnings) {
    if (survey.sessions() > 0) {
      warnings.accept(
          "ZooKeeper has "
              + Text.count(survey.ephemerals(), "ephemeral znode")
              + " of "
              + Text.count(survey.sessions(), "session")
              + ". Sessions cannot move: stop their clients before you start any on Lockstep");
    }
    if (survey.changed() != null) {
      String change = "'" + survey.changed() + "' has changed in ZooKeeper during the check";
      if (!dryRun) {
        throw CommandException.refused(
            "nothing was written, because "
                + change
                + ". Stop ZooKeeper's clients, and wait until their sessions have ended");
      }
      warnings.accept(change);
    }
  }

  private void report(String top, TreeImport passes, Survey survey) {
    Json result =
        Json.object()
            .put("path", top)
            .put("nodes", passes.nodes())
            .put("missing", survey.missing())
            .put("bytes", survey.bytes())
            .put("ephemeral_nodes", survey.ephemerals())
            .put("sessions", survey.sessions())
            .put("zxid", passes.zxid())
            .put("risks", survey.risks());
    if (!survey.risks().isEmpty()) {
      output()
          .warn(
              "clients may fail after the move: settle the "
                  + Text.count(survey.risks().size(), "difference")
                  + " above first");
    }
    String nodes = Text.count(passes.nodes(), "znode") + " of '" + top + "'";
    if (dryRun) {
      output()
          .note(
              "ZooKeeper does not show its super users, the size of requests, or which znodes are"
                  + " containers or have a TTL: such znodes become persistent");
      String size = Text.size(survey.bytes());
      output().result(result, "The " + nodes + " can move, and add " + size + " to the quota.");
      return;
    }
    if (passes.unreadable() > 0) {
      output()
          .warn(
              "only the zxids, times and versions of "
                  + Text.count(passes.unreadable(), "znode")
                  + " were compared, because their ACLs hide the rest in Lockstep");
    }
    output()
        .result(
            result.put("written", passes.written()).put("revision", passes.revision()),
            "Lockstep has the %s at ZooKeeper's zxid 0x%x, and is at revision %d."
                .formatted(nodes, passes.zxid(), passes.revision()));
  }
}
