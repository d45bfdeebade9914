package io.lockstep.cli.backup;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.PrivateFile;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiStream;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for backups. */
public final class BackupCommands {
  private static final Path STANDARD_STREAM = Path.of("-");

  private BackupCommands() {}

  private static void run(BackupCheck check, Output output) throws IOException {
    Progress progress =
        output.progress(() -> "read " + Text.size(check.position()) + " of the backup");
    try (progress) {
      check.run();
    }
  }

  private static CommandException withoutServer() {
    return CommandException.refused(
        "the client's archive cannot read a backup: run this command with the server's package");
  }

  /** {@code backup save}. */
  @Command(
      description = {
        "Save the state of the cluster to a file for 'lockstep restore'.",
        "The file has mode 600. It appears, or replaces an older one, only"
            + " when it is complete and checked."
      })
  public static final class Save extends AdminCommand {
    @Parameters(paramLabel = "FILE", description = "The file, or - for the standard output.")
    Path file = STANDARD_STREAM;

    @Option(
        names = "--stale",
        description =
            "Save the state of the first node that responds, even if the cluster has no leader."
                + " That state may lack acknowledged writes.")
    boolean stale;

    @Override
    protected int run() throws IOException, InterruptedException {
      if (file.equals(STANDARD_STREAM)) {
        if (output().isTerminal()) {
          throw CommandException.usage("a backup is binary: give a file, or redirect the output");
        }
        save(output()::bytes);
        return ExitStatus.OK;
      }
      try (PrivateFile out = PrivateFile.create(file)) {
        Json saved = save(out.stream()::write).put("file", file.toString());
        out.commit();
        output()
            .result(
                saved,
                "Saved revision "
                    + saved.number("revision")
                    + " to "
                    + file
                    + " ("
                    + Text.size(saved.number("bytes"))
                    + ").");
      }
      return ExitStatus.OK;
    }

    private Json save(BackupCheck.Sink out) throws IOException, InterruptedException {
      try (ApiStream response = open()) {
        String node = response.header("Lockstep-Node").orElse(response.endpoint());
        BackupDownload body = new BackupDownload(response, settings().timeout());
        BackupCheck check = new BackupCheck(body, out, "the response of " + node);
        BackupCommands.run(check, output());
        if (stale) {
          String age = response.header("Lockstep-Staleness-Ms").orElse("");
          output()
              .warn(
                  "the backup has the state of "
                      + node
                      + ", which "
                      + (age.matches("\\d{1,18}")
                          ? "may lack the writes of the last "
                              + Durations.format(Duration.ofMillis(Long.parseLong(age) + 1))
                          : "has had no leader since its start. 'lockstep recover' also reads its"
                              + " log, and may find later writes"));
        }
        return Json.object()
            .put("node", node)
            .put("revision", Long.parseLong(response.header("Lockstep-Revision").orElse("0")))
            .put("bytes", check.position());
      }
    }

    private ApiStream open() throws InterruptedException {
      try {
        return api()
            .open(ApiRequest.get("/v1/backup").query("consistency", stale ? "stale" : null));
      } catch (LockstepException e) {
        if (stale || !Failures.isWithoutLeader(e)) {
          throw e;
        }
        throw new CommandException(
            ExitStatus.UNREACHABLE,
            "no leader has confirmed the state: start a majority of the voters, or"
                + " save one node's state with --stale. "
                + Failures.RECOVERY);
      }
    }
  }

  /** {@code backup extract}. The script bin/lockstep passes it to the server's program. */
  @Command(
      description = {
        "Print the keys of a backup as JSON for 'kv import', or the znodes of its tree.",
        "The command needs no cluster. It needs the server's package, and memory for the whole"
            + " state. The file may be compressed with gzip."
      },
      footer = "Example: lockstep backup extract nightly.backup --prefix app/ > app.json")
  public static final class Extract extends BaseCommand {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    String file = "";

    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "Print only the keys that start with this text.")
    String prefix = "";

    @Option(
        names = "--tree",
        paramLabel = "PATH",
        description =
            "Print this subtree of ZooKeeper's tree instead, without its ephemeral znodes.")
    String tree = "";

    @Override
    protected int run() {
      throw withoutServer();
    }
  }

  /** {@code backup verify}. */
  @Command(
      description = {
        "Check that a backup is complete and unchanged, and describe it.",
        "The command compares checksums and needs no cluster. The file may be compressed with"
            + " gzip.",
        "If the server's package is installed and you give one regular file, the command also"
            + " shows the revision, time, level, cluster, counts and largest prefixes. That"
            + " needs memory for the whole state."
      })
  public static final class Verify extends BaseCommand {
    @Parameters(
        paramLabel = "FILE",
        arity = "1..*",
        description =
            "The files, or - for the standard input. The command checks each file, even if an"
                + " earlier one has failed.")
    List<Path> files = new ArrayList<>();

    @Option(
        names = "--full",
        description =
            "Load the whole state as 'lockstep restore' does, and fail unless it matches its hash."
                + " This needs the server's package.")
    boolean full;

    @Override
    protected int run() throws IOException {
      if (full) { // bin/lockstep passes this option to the server's program
        throw withoutServer();
      }
      if (files.size() == 1) {
        verify(files.get(0), "");
        return ExitStatus.OK;
      }
      int status = ExitStatus.OK;
      for (Path file : files) {
        try {
          verify(file, file + ": ");
        } catch (CommandException e) {
          status = Math.max(status, report(e));
        } catch (IOException e) {
          status = Math.max(status, report(Failures.of(e)));
        }
      }
      return status;
    }

    private int report(CommandException failure) {
      output().note(String.valueOf(failure.getMessage()));
      return failure.status();
    }

    private void verify(Path file, String label) throws IOException {
      boolean piped = file.equals(STANDARD_STREAM);
      String name = piped ? "the standard input" : file.toString();
      if (!piped && Files.isDirectory(file)) {
        throw CommandException.usage(file + " is a directory: give the file of a backup");
      }
      try (InputStream in = decompressed(piped ? invocation().in() : Files.newInputStream(file))) {
        BackupCheck check = new BackupCheck(in, bytes -> {}, name);
        BackupCommands.run(check, output());
        output().line(label + "The backup is intact (" + Text.size(check.position()) + ").");
      } catch (ZipException | EOFException e) {
        throw CommandException.refused(
            name + " is a damaged or incomplete gzip file: copy it again");
      }
    }

    private static InputStream decompressed(InputStream raw) throws IOException {
      PushbackInputStream in = new PushbackInputStream(raw, 2);
      byte[] start = in.readNBytes(2);
      in.unread(start);
      return Arrays.equals(start, new byte[] {0x1f, (byte) 0x8b})
          ? new GZIPInputStream(in, 1 << 16)
          : in;
    }
  }
}
