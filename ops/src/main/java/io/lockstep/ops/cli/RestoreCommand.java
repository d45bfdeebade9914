package io.lockstep.ops.cli;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.RecoveredState;
import io.lockstep.raft.identity.ClusterId;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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

  @Option(
      names = "--predecessor",
      paramLabel = "CLUSTER",
      description =
          "The id of the cluster that the new one replaces, so that clients can recognize its nodes"
              + " (default: the cluster to which the --data directory belonged, if any).")
  private String predecessor = "";

  @Mixin private final NewClusterOptions options = new NewClusterOptions();

  @Override
  public Integer call() throws StartupException {
    NewClusterOptions.Values wanted = options.values();
    ClusterId replaced = predecessor();
    RecoveredState backup = BackupReader.read(Path.of(file)).withPredecessor(replaced);
    wanted.create(
        withoutTokens ? backup.withoutTokens() : backup,
        "restored revision " + backup.state().revision() + " from " + file,
        null);
    return ExitCode.OK.status();
  }

  private @Nullable ClusterId predecessor() throws StartupException {
    try {
      return predecessor.isBlank()
          ? null
          : OptionValues.parse(
              "--predecessor", predecessor.toLowerCase(Locale.ROOT), ClusterId::new);
    } catch (IllegalArgumentException wrong) {
      throw new StartupException(ExitCode.USAGE, ErrorMessage.of(wrong), wrong);
    }
  }
}
