package io.lockstep.ops.cli;

import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.HttpUrl;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.OldMembers;
import io.lockstep.ops.node.Survivor;
import io.lockstep.raft.NodeId;
import java.io.Console;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Creates the data directory for the first node of a new cluster from the data directory of a
 * surviving member.
 */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    resourceBundle = NewClusterOptions.TEXTS,
    description = {
      "Creates the data directory for the first node of a new cluster from that of a surviving",
      "member, after a majority is permanently lost. All writes that this member had received are",
      "kept, even uncommitted ones; all others are lost, even acknowledged ones. Do not use this",
      "if a majority may still come back. Run it for one member only.",
      "The command does not change DIR. It first tries the old members. If a majority answers, it",
      "asks at a terminal, and refuses in a script."
    },
    footer = {
      "",
      "The manual has all steps: docs/how-to/back-up-and-restore.md",
      "",
      "Exit status: 0 done; 1 a majority runs; 2 wrong options or clock; 3 the heap is too small;",
      "71 a directory cannot be used."
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final String RUNNING_MAJORITY = "--accept-running-majority";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The data directory of the stopped member.")
  private String survivor = "";

  @Mixin private final NewClusterOptions options = new NewClusterOptions();

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "URL",
      description = "More client URLs of old members to try, besides those that DIR knows.")
  private List<String> endpoints = List.of();

  @Option(
      names = Survivor.OLDER_PERMISSIONS,
      description =
          "Accepts a log that lacks a change of users or permissions which the member had"
              + " enforced.")
  private boolean olderPermissions;

  @Option(
      names = RUNNING_MAJORITY,
      description =
          "Creates a second cluster although a majority of the old one answers. While both run, a"
              + " lock can have two holders.")
  private boolean acceptsMajority;

  private final Predicate<String> confirmation;

  public RecoverCommand() {
    this(RecoverCommand::confirmAtTerminal);
  }

  /** {@code confirmation} gets a question, and returns whether the command goes on. */
  RecoverCommand(Predicate<String> confirmation) {
    this.confirmation = confirmation;
  }

  @Override
  public Integer call() throws StartupException, InterruptedException {
    NewClusterOptions.Values wanted = options.values();
    List<URI> more = urls();
    Survivor found = Survivor.read(Path.of(survivor), wanted.id(), olderPermissions);
    wanted
        .out()
        .println(
            survivor
                + " ends with entry "
                + found.last().index()
                + " of term "
                + found.last().term()
                + ". If another surviving member ends with a higher term, or with a later entry of"
                + " the same term, recover from that one");
    wanted.out().flush();
    checkOldMembers(found.members(), more);
    wanted.create(
        found.origin(),
        "recovered the snapshot up to entry "
            + found.snapshot().index()
            + ", and "
            + found.uncertainEntries()
            + " entries after it, which may include uncommitted ones",
        Path.of(survivor));
    return ExitCode.OK.status();
  }

  private List<URI> urls() throws StartupException {
    try {
      return endpoints.stream()
          .map(url -> OptionValues.parse("--endpoints", url, HttpUrl::parse))
          .toList();
    } catch (IllegalArgumentException wrong) {
      throw new StartupException(ExitCode.USAGE, ErrorMessage.of(wrong), wrong);
    }
  }

  private void checkOldMembers(OldMembers members, List<URI> more)
      throws StartupException, InterruptedException {
    OldMembers.Answers answers = members.probe(more, PROBE_TIMEOUT);
    if (!answers.notAsked().isEmpty()) {
      warn(
          "the directory has no client URL of "
              + names(answers.notAsked())
              + ". Make sure that no such member runs, or give the URLs with --endpoints");
    }
    if (answers.running().isEmpty()) {
      return;
    }
    String running = "members of the old cluster still run: " + names(answers.running()) + ". ";
    if (!answers.majority()) {
      warn(running + "Stop them, and disable their services. They may have later entries");
      return;
    }
    boolean needsSurvivor = !answers.running().contains(members.survivor());
    warn(
        running
            + (needsSurvivor ? "With " + members.survivor() + ", they" : "They")
            + " are a majority of its voters, so the cluster needs no recovery: start its"
            + " stopped members instead. If both clusters run, a lock can have two holders");
    if (!acceptsMajority && !confirmation.test("Create a second cluster nevertheless? [y/N] ")) {
      throw new StartupException(
          ExitCode.DECLINED,
          "nothing was created. To create a second cluster nevertheless, add " + RUNNING_MAJORITY);
    }
  }

  private void warn(String message) {
    PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
    err.println("lockstep: warning: " + message);
    err.flush();
  }

  private static String names(Collection<NodeId> members) {
    return members.stream().map(NodeId::text).collect(Collectors.joining(", "));
  }

  /** A script has no terminal, and goes on. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal.
  private static boolean confirmAtTerminal(String question) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return false;
    }
    String answer = console.readLine("%s", question);
    return answer != null && answer.strip().matches("(?i)y(es)?");
  }
}
