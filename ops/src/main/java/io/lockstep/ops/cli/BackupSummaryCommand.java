package io.lockstep.ops.cli;

import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.BackupCandidate;
import io.lockstep.ops.node.BackupReader;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The second half of {@code lockstep backup verify}: describes the state in a backup. The launcher
 * runs it after the command line has compared the checksums; with {@code --full}, instead of that.
 */
@Command(name = "backup verify", hidden = true)
public final class BackupSummaryCommand implements Callable<Integer> {
  private static final int PREFIXES_MAX = 10;

  /** The status with which the command line refuses a damaged backup. */
  private static final int NOT_INTACT = 1;

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "FILE", arity = "1..*")
  private List<String> files = new ArrayList<>();

  @Option(names = "--full")
  private boolean full;

  /** The keys with one prefix, and their size as the quota counts it. */
  private record Share(Bytes prefix, long keys, long bytes) {
    Share plus(Share other) {
      return new Share(prefix, keys + other.keys, bytes + other.bytes);
    }
  }

  @Override
  public Integer call() throws StartupException, IOException {
    CommandLine command = Objects.requireNonNull(spec).commandLine();
    int status = ExitCode.OK.status();
    for (int i = 0; i < files.size(); i++) {
      if (files.size() > 1) {
        command.getOut().println((i == 0 ? "" : "\n") + Utf8.printable(files.get(i)) + ":");
        command.getOut().flush();
      }
      status = Math.max(status, describe(files.get(i), command));
    }
    return status;
  }

  private int describe(String file, CommandLine command) throws StartupException, IOException {
    Path path = Path.of(full && file.equals("-") ? "/dev/stdin" : file);
    State state;
    try {
      state = BackupReader.read(path).state();
    } catch (StartupException e) {
      if (e.exitCode() != ExitCode.DATA_REFUSED && files.size() == 1) {
        throw e;
      }
      command.getErr().println("lockstep: " + Utf8.printable(String.valueOf(e.getMessage())));
      command.getErr().flush();
      return e.exitCode() == ExitCode.DATA_REFUSED ? NOT_INTACT : e.exitCode().status();
    }
    PrintWriter out = command.getOut();
    if (full) {
      out.println(
          "The backup is intact, and its state matches its hash "
              + Long.toHexString(state.digest())
              + ".");
    }
    long millis = state.log().latest().stamp().timeMillis();
    out.println("Revision  " + state.revision());
    out.println(
        "Time      " + (millis == 0 ? "unknown" : Times.text(millis) + " (the last change)"));
    out.println("Level     " + state.level());
    out.println("Keys      " + state.keys().size() + " (" + size(state.keys().weightBytes()) + ")");
    if (state.tree().ownNodes() > 0) {
      out.println(
          "Tree      "
              + state.tree().ownNodes()
              + " nodes ("
              + size(state.tree().weightBytes())
              + ")");
    }
    out.println("Leases    " + (state.leases().size() - state.tree().sessions().size()));
    out.println("Locks     " + state.locks().held() + " held");
    out.println("Users     " + state.access().table().userCount());
    out.println("Roles     " + state.access().table().roleCount());
    if (Files.isRegularFile(path)) { // a pipe cannot be read twice
      out.println("Cluster   " + BackupCandidate.of(path).origin());
    }
    if (state.keys().size() > 0) {
      out.printf("%n%10s %11s  %s%n", "KEYS", "SIZE", "PREFIX");
      for (Share share : largestPrefixes(state.keys())) {
        String prefix = share.prefix.isEmpty() ? "(no slash)" : Utf8.printable(share.prefix.utf8());
        out.printf("%10s %11s  %s%n", share.keys, size(share.bytes), prefix);
      }
    }
    out.flush();
    return ExitCode.OK.status();
  }

  /** A prefix ends at the first slash after the part that all keys have in common. */
  private static List<Share> largestPrefixes(KeySpace keys) {
    Bytes first = Objects.requireNonNull(keys.firstKey());
    int common = 0;
    while (common < first.length() && keys.count(first.slice(0, common + 1)) == keys.size()) {
      common++;
    }
    Map<Bytes, Share> shares = new HashMap<>();
    for (KeyRecord record : keys.values()) {
      Bytes prefix = prefixOf(record.key(), common);
      shares.merge(prefix, new Share(prefix, 1, record.weightBytes()), Share::plus);
    }
    return shares.values().stream()
        .sorted(Comparator.comparingLong(Share::bytes).reversed().thenComparing(Share::prefix))
        .limit(PREFIXES_MAX)
        .toList();
  }

  /** Without a further slash, the prefix is the key's own folder. */
  private static Bytes prefixOf(Bytes key, int common) {
    int end = 0;
    for (int i = 0; i < key.length() && end <= common; i++) {
      end = key.at(i) == '/' ? i + 1 : end;
    }
    return key.slice(0, end);
  }

  private static String size(long bytes) {
    return bytes < 1 << 20
        ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1024.0 / 1024);
  }
}
