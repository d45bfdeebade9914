package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Invocation;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.PlainArguments;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commands of {@code lockstep} that talk to a cluster. */
public final class Main {
  private static final Entry ROOT = new Entry("", null, "Use and administer a Lockstep cluster.");

  private Main() {}

  public static void main(String[] arguments) {
    setProperties(arguments);
    System.exit(run(Invocation.ofProcess(), CallerBytes.arguments(arguments)));
  }

  static void setProperties(String... arguments) {
    NetworkProperties.apply();
    skipUnusedPicocliFeatures();
    excludeProcessorWaitFromTimeouts(arguments);
  }

  /** Picocli would load the classes of java.time and java.sql for converters that nothing uses. */
  private static void skipUnusedPicocliFeatures() {
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    System.setProperty("picocli.disable.closures", "true");
  }

  /**
   * Cron starts its jobs in the same second. Their JVMs then wait for a processor, which says
   * nothing about the cluster. The client's class {@code ProcessorWait} reads this property. The
   * other commands serve as probes too, so their timeout is real time.
   */
  static void excludeProcessorWaitFromTimeouts(String... arguments) {
    if (arguments.length > 0 && Commands.runsProgram(arguments[0])) {
      System.setProperty("lockstep.timeoutsExcludeProcessorWait", "true");
    }
  }

  /** Runs one command and returns its exit status. */
  public static int run(Invocation invocation, String... arguments) {
    CommandException failure;
    try {
      return dispatch(invocation, List.of(arguments));
    } catch (CommandException e) {
      failure = e;
    } catch (LockstepException e) {
      failure = Failures.of(e);
    } catch (IOException e) {
      failure = Failures.of(e);
    } catch (UncheckedIOException e) {
      failure = Failures.of(Objects.requireNonNull(e.getCause()));
    } catch (IllegalArgumentException e) { // the client has refused an argument
      failure = CommandException.usage(String.valueOf(e.getMessage()));
    } catch (OutOfMemoryError e) {
      failure =
          CommandException.refused(
              "Java has run out of memory ("
                  + e.getMessage()
                  + "): raise its limit, as with LOCKSTEP_CLI_JAVA_OPTS=-Xmx2g");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = CommandException.refused("the command was interrupted");
    }
    if (failure.status() != ExitStatus.BROKEN_PIPE) {
      new Output(invocation, false).error(String.valueOf(failure.getMessage()));
    }
    return failure.status();
  }

  private static int dispatch(Invocation invocation, List<String> arguments)
      throws IOException, InterruptedException {
    if (arguments.size() == 1 && Version.NAMES.contains(arguments.get(0))) {
      return print(invocation, Version.text());
    }
    boolean help = !arguments.isEmpty() && arguments.get(0).equals("help");
    int next = help ? 1 : 0;
    Entry entry = ROOT;
    for (Entry candidate : Commands.TABLE) {
      String prefix = next == (help ? 1 : 0) ? "" : entry.name() + " ";
      if (next < arguments.size() && candidate.name().equals(prefix + arguments.get(next))) {
        entry = candidate;
        next++;
      }
    }
    List<String> rest = arguments.subList(next, arguments.size());
    if (entry.type() == null) {
      if (rest.isEmpty() ? !help : !List.of("-h", "--help").contains(rest.get(0))) {
        throw UsageErrors.noCommand(entry, rest);
      }
      return print(invocation, Help.ofGroup(entry));
    }
    BaseCommand command = help ? null : read(entry, entry.type(), rest);
    if (command == null) {
      return print(invocation, Help.ofCommand(entry, Parser.of(entry)));
    }
    return command.execute(invocation, rest);
  }

  /** Returns the command with its arguments, or null if they ask for its help. */
  private static @Nullable BaseCommand read(
      Entry entry, Class<? extends BaseCommand> type, List<String> arguments) {
    BaseCommand plain = PlainArguments.read(type, arguments);
    return plain != null ? plain : Parser.read(entry, arguments);
  }

  private static int print(Invocation invocation, String text) {
    Output output = new Output(invocation, false);
    text.lines().forEach(output::line);
    output.flush();
    return ExitStatus.OK;
  }
}
