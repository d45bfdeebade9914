package io.lockstep.cli.backup;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.run.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup run}. */
@Command(
    customSynopsis = "lockstep backup run --every DURATION --to DIR [OPTIONS] [-- COMMAND...]",
    description = {
      "Take one backup in each period, even if several machines run this command.",
      "The command saves and verifies the file, runs COMMAND to upload it, and then deletes"
          + " old backups that it has written. It reports a failure to the cluster, and tries"
          + " again with the same file. It needs only the permission backup:read.",
      "It runs until SIGTERM, SIGINT or SIGHUP, and then exits with 0."
    },
    footer =
        "Example: lockstep backup run --every 1h --to backups -- rclone copy {} remote:lockstep")
public final class BackupRunCommand extends AdminCommand {
  private static final Duration UPLOAD_TIMEOUT_MIN = Duration.ofMinutes(10);

  @Option(
      names = "--every",
      required = true,
      paramLabel = "DURATION",
      description =
          "The length of a period: 1s to 366d. Periods count from 1970 on the cluster's clock,"
              + " so periods of 24h begin at midnight UTC.")
  Duration every = Duration.ZERO;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "DIR",
      converter = CallerBytes.Any.class,
      description = "The folder for the files. A missing one is created with mode 700.")
  String to = "";

  @Option(
      names = "--keep",
      paramLabel = "RULES",
      description =
          "Which backups to keep, as rules separated by commas (default 12,24h,7d,4w). For"
              + " example, 7d keeps the newest backup of each of the last 7 days that have one."
              + " The units are h, d, w, mo and y. A plain number keeps that many of the newest"
              + " backups, and 'all' deletes none.")
  String keep = "12,24h,7d,4w";

  @Option(
      names = "--min-free",
      paramLabel = "SIZE",
      description =
          "The space that a backup must leave on the disk, such as 2GiB or 0. The default is"
              + " 256MiB plus three times the size of the backup, or less on a small disk."
              + " Outside a container, it is 0 if no node runs on the disk.")
  @Nullable String minFree;

  @Option(
      names = "--once",
      description =
          "Exit when the present period has its backup. The exit status is also 0 if the backup"
              + " existed before.")
  boolean once;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the schedule, if the cluster has several (default 'default').")
  String name = "default";

  @Option(
      names = "--place",
      paramLabel = "TEXT",
      description =
          "The text that 'lockstep status' shows as the place of the backup, such as the target"
              + " of COMMAND (default HOST:DIR).")
  String place = "";

  @Option(
      names = "--upload-timeout",
      paramLabel = "DURATION",
      description = "Stop COMMAND after this time (default: one period, and at least 10m).")
  @Nullable Duration uploadTimeout;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "The time after which another machine takes over from one that has stopped responding: 2s"
              + " to 10m (default 15s).")
  Duration ttl = Duration.ofSeconds(15);

  @Parameters(
      paramLabel = "COMMAND",
      converter = CallerBytes.Any.class,
      description =
          "The program and its arguments, after --. lockstep replaces {} with the path of the"
              + " backup, and also sets the environment variable LOCKSTEP_BACKUP_FILE to it.")
  List<String> words = new ArrayList<>();

  @Override
  protected int run() throws InterruptedException {
    BackupPlan plan = plan();
    int separator = arguments().indexOf("--");
    if (words.size() != (separator < 0 ? 0 : arguments().size() - separator - 1)) {
      throw CommandException.usage("give the options, then --, then the upload command");
    }
    BackupScheduler.Target target = target();
    LocalBackupHost host = new LocalBackupHost(lockstep());
    BackupScheduler scheduler = new BackupScheduler(host, plan, target, output());
    Signals signals = Signals.catching(host::stop, "TERM", "INT", "HUP");
    try (host;
        signals) {
      if (once) {
        scheduler.runOnce();
      } else {
        scheduler.runUntilStopped();
      }
    }
    return ExitStatus.OK;
  }

  BackupPlan plan() {
    if (every.toSeconds() < 1
        || every.toMillis() % 1_000 != 0
        || every.compareTo(Duration.ofDays(366)) > 0) {
      throw CommandException.usage("--every needs whole seconds, from 1s to 366d");
    }
    if (ttl.toSeconds() < 2 || ttl.compareTo(Duration.ofMinutes(10)) > 0) {
      throw CommandException.usage("--ttl is " + Durations.format(ttl) + ": give 2s to 10m");
    }
    if (!name.matches("[a-z0-9][a-z0-9_-]{0,62}")) {
      throw CommandException.usage(
          "--name is '"
              + name
              + "': give up to 63 of a-z, 0-9, _ and -, and begin with a letter or a digit");
    }
    return new BackupPlan(name, every, ttl);
  }

  BackupScheduler.Target target() {
    Path path = CallerBytes.path(to);
    if (to.isBlank() || (Files.exists(path) && !Files.isDirectory(path))) {
      throw CommandException.usage("--to is '" + to + "': give a folder");
    }
    Duration timeout =
        uploadTimeout != null ? uploadTimeout : Collections.max(List.of(every, UPLOAD_TIMEOUT_MIN));
    if (timeout.isZero()) {
      throw CommandException.usage("--upload-timeout is 0: give a time such as 30m");
    }
    String absolute = to.startsWith("/") ? to : Path.of("").toAbsolutePath() + "/" + to;
    String directory = absolute.replaceFirst("(?<=.)/+$", "");
    return new BackupScheduler.Target(
        directory,
        place.isBlank() ? host() + directory : place.strip().replaceFirst("/+$", ""),
        new BackupUpload(words, timeout),
        Retention.parse(keep),
        DiskReserve.parse(minFree));
  }

  /** The name of this machine and a colon; empty if it is unknown. Asks no name server. */
  private static String host() {
    try {
      return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0) + ":";
    } catch (IOException notLinux) {
      return "";
    }
  }
}
