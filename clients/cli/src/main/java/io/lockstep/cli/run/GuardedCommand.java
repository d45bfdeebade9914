package io.lockstep.cli.run;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and checks of the commands that run the user's command under a {@link Guard}. */
abstract class GuardedCommand extends ClusterCommand {
  /** With less, the guard would stop the command when one renewal is slightly late. */
  private static final Duration TTL_MIN = Duration.ofSeconds(2);

  private static final Duration TTL_MAX = Duration.ofHours(24);

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The name of the lock or other object. Use the same name on all hosts.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments, after --. No shell interprets them.",
      converter = CallerBytes.Any.class)
  List<String> words = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description =
          "The time after which the grant ends without a renewal: 2s to 24h (default 15s).")
  Duration ttl = Duration.ofSeconds(15);

  @Option(
      names = "--owner",
      paramLabel = "TEXT",
      description = "The name that others see as the holder (default: PID@HOST).")
  @Nullable String ownerName;

  /** Checks the arguments before anything starts. */
  void validate() {
    int separator = arguments().indexOf("--");
    if (separator < 0 || arguments().size() - separator - 1 != words.size()) {
      throw CommandException.usage(
          "give one name and the options, then --, then the command: NAME [OPTIONS] -- COMMAND");
    }
    if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
      throw CommandException.usage("--ttl is " + Durations.format(ttl) + ": give 2s to 24h");
    }
  }

  /** Runs before the command ends with this status because its program cannot start. */
  void cannotStart(int status) {}

  /** Checks the arguments and the program, and makes the launcher the owner of all grants. */
  final Launcher prepare() throws IOException {
    validate();
    try {
      new Program(words, invocation().environment()).requireExecutable();
    } catch (CommandException e) {
      cannotStart(e.status());
      throw e;
    }
    if (isRunnableJar()) {
      output()
          .note(
              "no guard process stops the command if this Java process is paused: for production,"
                  + " use the packages for Linux");
    }
    return createLauncher();
  }

  /** Creates the launcher, and makes it the owner of all grants unless the user has named one. */
  final Launcher createLauncher() throws IOException {
    if (ownerName != null) {
      setOwner(ownerName);
    }
    if (isRunnableJar()) {
      return new JvmLauncher(words);
    }
    ScriptLauncher launcher = ScriptLauncher.ofProcess();
    if (ownerName == null) {
      setOwner(launcher.owner());
    }
    return launcher;
  }

  private static boolean isRunnableJar() {
    return System.getProperty("lockstep.runnableJar") != null;
  }
}
