package io.lockstep.ops.cli;

import io.lockstep.kv.snapshot.EpochOffset;
import io.lockstep.ops.config.DataFolder;
import io.lockstep.ops.config.HeapAdvice;
import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.NewCluster;
import io.lockstep.ops.node.RecoveredState;
import io.lockstep.raft.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The common options of {@code restore} and {@code recover}. The resource bundle {@link #TEXTS}
 * holds their help texts, which differ between the two commands.
 */
final class NewClusterOptions {
  /** The resource bundle of commands with these options. */
  static final String TEXTS = "io.lockstep.ops.cli.new-directory";

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Option(names = "--id", required = true, paramLabel = "ID")
  private String id = "";

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The directory to create: missing or empty.")
  private String data = "";

  @Option(names = "--above", defaultValue = "0", paramLabel = "REVISION")
  private long above;

  @Option(
      names = "--journal",
      defaultValue = "${sys:lockstep.defaultJournal:-chronicle}",
      paramLabel = "KIND")
  private String journal = "chronicle";

  /** The values of the options; {@code out} is the output of the command. */
  record Values(Path directory, NodeId id, Journal journal, long above, PrintWriter out) {
    /** Returns these values for a cluster that begins above {@code revision} too. */
    Values alsoAbove(long revision) {
      return new Values(directory, id, journal, Math.max(above, revision), out);
    }

    /**
     * Writes the directory. Then prints {@code source}, the result and the next steps.
     *
     * @param source says where the state comes from
     * @param survivor the directory that {@code recover} has read; null for a restore
     */
    void create(RecoveredState origin, String source, @Nullable Path survivor)
        throws StartupException {
      DirectoryOwner owner = new DirectoryOwner(directory, survivor);
      long wallMillis = System.currentTimeMillis();
      NewCluster made = make(origin.withoutTokensExpiredAt(wallMillis), wallMillis);
      out.println(source);
      made.printResult(out, directory);
      if (EpochOffset.isAheadOfClock(made.revision(), wallMillis)) {
        out.println(
            "warning: that revision was raised beyond the clock. To restore an older backup later,"
                + " give --above with the greatest revision of this cluster");
      }
      made.printSequences(out);
      owner.assign(out);
      HeapAdvice.forNode(origin.state().usedBytes(), origin.state().limits().quotaBytes())
          .ifPresent(out::println);
      String page = survivor == null ? "Restore a cluster" : "Back up and restore";
      NewCluster.printNextSteps(out, directory, id, page);
    }

    private NewCluster make(RecoveredState origin, long wallMillis) throws StartupException {
      UnfinishedDirectory unfinished = new UnfinishedDirectory(directory);
      try {
        return NewCluster.make(directory, id, journal, origin, wallMillis, above);
      } catch (OutOfMemoryError tooSmall) {
        try {
          unfinished.remove();
        } catch (IOException failed) {
          out.println("cannot remove the unfinished " + directory + ": empty it yourself");
          out.flush();
        }
        throw tooSmall;
      }
    }
  }

  /** Parses and checks the options. */
  Values values() {
    CommandLine line = Objects.requireNonNull(command).commandLine();
    if (above < 0) {
      throw new ParameterException(line, "--above is a revision of at least 0, not " + above);
    }
    try {
      return new Values(
          DataFolder.named(data), new NodeId(id), Journal.named(journal), above, line.getOut());
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(line, wrong.getMessage(), wrong);
    }
  }
}
