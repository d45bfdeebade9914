package io.lockstep.ops.cli;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupAccess;
import io.lockstep.ops.node.BackupChoice;
import io.lockstep.ops.node.BackupChoice.Access;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.ops.node.RecoveredState;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.time.PastPointParser;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates the data directory for the first node of a new cluster from a backup. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    resourceBundle = NewClusterOptions.TEXTS,
    description = {
      "Creates the data directory for the first node of a new cluster from a backup.",
      "The cluster gets a new id. Its revisions, fencing tokens and ids follow from this machine's",
      "clock, so they begin above those of the old cluster and of earlier restores. Start the",
      "node with only itself in --cluster. Start the other nodes with empty directories and --join."
    },
    footer = {
      "",
      "Exit status: 0 done; 2 wrong options or clock; 3 the heap is too small; 71 the backup or the"
          + " directory cannot be used."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE|DIR",
      description =
          "The backup, which may be compressed with gzip. Of a folder, the command takes the"
              + " newest intact backup, or lists the candidates if that is not certain.")
  private String file = "";

  @Option(
      names = "--before",
      paramLabel = "TIME",
      description =
          "Takes the folder's last backup before this time: " + PastPointParser.TIME_FORMS + ".")
  private @Nullable String before;

  @Option(
      names = "--from-cluster",
      paramLabel = "CLUSTER",
      description = "Takes only the folder's backups of this cluster.")
  private String fromCluster = "";

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--with-old-access",
      description =
          "Keeps the users, roles, auth tokens and mode of the backup that --before has chosen."
              + " Without it, they come from the folder's newest intact backup.")
  private boolean withOldAccess;

  @Option(
      names = "--without-tokens",
      description = "Drops all auth tokens, because some may have been revoked after the backup.")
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
    ClusterId replaced = clusterId("--predecessor", predecessor);
    BackupChoice choice =
        new BackupChoice(before(), clusterId("--from-cluster", fromCluster), this::warn);
    RecoveredState backup;
    BackupAccess newerAccess = null;
    String source = file;
    if (Files.isDirectory(Path.of(file))) {
      BackupChoice.Chosen chosen =
          choice.in(Path.of(file), withOldAccess ? Access.OF_CHOSEN : Access.OF_NEWEST);
      backup = chosen.backup();
      newerAccess = chosen.newerAccess();
      wanted = wanted.alsoAbove(chosen.above());
      source = chosen.file() + " of " + chosen.time().truncatedTo(ChronoUnit.SECONDS);
    } else if (choice.before() != null || choice.cluster() != null) {
      throw new StartupException(
          ExitCode.USAGE, "--before and --from-cluster need a folder, but " + file + " is none");
    } else {
      backup = BackupReader.read(Path.of(file));
    }
    String report =
        "restored revision " + backup.state().revision() + " from " + Utf8.printable(source);
    long accessMillis = EpochOffset.savedMillis(backup.state());
    if (newerAccess != null) {
      backup = backup.with(newerAccess);
      accessMillis = newerAccess.savedMillis();
      report +=
          "\nusers, roles, auth tokens and the mode are from the newest intact backup, "
              + Utf8.printable(newerAccess.file().toString())
              + ". To keep the older ones, restore again with --with-old-access";
    }
    report +=
        "\nrevocations after "
            + Instant.ofEpochMilli(accessMillis).truncatedTo(ChronoUnit.SECONDS)
            + " are lost: repeat each later change that took rights away";
    backup = backup.withPredecessor(replaced);
    wanted.create(withoutTokens ? backup.withoutTokens() : backup, report, null);
    return ExitCode.OK.status();
  }

  private void warn(String warning) {
    PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
    err.println("lockstep: warning: " + Utf8.printable(warning));
    err.flush();
  }

  private @Nullable Instant before() throws StartupException {
    if (before == null) {
      return null;
    }
    Instant now = Instant.now();
    try {
      Duration age = PastPointParser.age(before);
      Instant time =
          age != null ? now.minus(age) : PastPointParser.time(before, ZoneId::systemDefault, now);
      if (time == null) {
        throw new IllegalArgumentException("give " + PastPointParser.TIME_FORMS);
      }
      return time;
    } catch (IllegalArgumentException wrong) {
      throw new StartupException(ExitCode.USAGE, "--before: " + ErrorMessage.of(wrong), wrong);
    }
  }

  private static @Nullable ClusterId clusterId(String option, String id) throws StartupException {
    try {
      return id.isBlank()
          ? null
          : OptionValues.parse(option, id.toLowerCase(Locale.ROOT), ClusterId::new);
    } catch (IllegalArgumentException wrong) {
      throw new StartupException(ExitCode.USAGE, ErrorMessage.of(wrong), wrong);
    }
  }
}
