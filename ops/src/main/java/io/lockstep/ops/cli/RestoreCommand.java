package io.lockstep.ops.cli;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.NewCluster;
import io.lockstep.ops.node.RecoveredState;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates the data directory for the first node of a new cluster from a backup. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    resourceBundle = NewClusterOptions.TEXTS,
    description = {
      "Creates the data directory for the first node of a new cluster from a backup.",
      "The cluster gets a new id. Its revisions, tokens and ids begin above those of the old",
      "cluster. Start the node with only itself in --cluster. Start the other nodes with",
      "empty directories and --join."
    },
    footer = {
      "",
      "Exit status: 0 done; 2 wrong options; 71 the backup or the directory cannot be used."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      description = "The backup, from GET /v1/backup. It may be compressed with gzip.")
  private String file = "";

  @Option(
      names = "--without-tokens",
      description = "Drops all user tokens, because some may have been revoked after the backup.")
  private boolean withoutTokens;

  @Mixin private final NewClusterOptions options = new NewClusterOptions();

  @Override
  public Integer call() throws StartupException {
    NewClusterOptions.Values wanted = options.values();
    RecoveredState backup = BackupReader.read(Path.of(file));
    NewCluster made = wanted.create(withoutTokens ? backup.withoutTokens() : backup);
    wanted.out().println("restored revision " + backup.state().revision() + " from " + file);
    made.printNextSteps(wanted.out(), wanted.directory(), wanted.id());
    return ExitCode.OK.status();
  }
}
