package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.ShellCommand;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiWatch;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep watch}. */
@Command(
    description = {
      "Print each change of a key or another object, or run a command for it.",
      "A line has the revision, the time, the author, the event, the name and the value."
          + " With -o json each line is one event with its exact value. If a node fails, the"
          + " watch continues on another one. If the cluster no longer has the next changes,"
          + " the watch prints the event 'reset', and then the whole present state. With"
          + " --initial and -o json, a line of the type 'synced' ends each state. To keep a"
          + " file equal to a key, use 'lockstep kv sync'."
    },
    footer = "Example: lockstep watch deploy/version --exec 'logger -t deploy'")
public final class WatchCommand extends ClusterCommand {
  enum Kind {
    KEY,
    LOCK,
    ELECTION,
    SEMAPHORE,
    LEASE,
    FENCE,
    SEQUENCE,
    ONCE,
    SHARD,
    MEMBER
  }

  @Parameters(paramLabel = "NAME", description = "The key, or the name of another object.")
  String name = "";

  @Option(names = "--prefix", description = "Watch all names that start with NAME.")
  boolean prefix;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description =
          "key (default), lock, election, semaphore, lease, fence, sequence, once, shard or"
              + " member.")
  Kind kind = Kind.KEY;

  @Option(names = "--initial", description = "Begin with the present state, as events.")
  boolean initial;

  @Option(
      names = "--from",
      paramLabel = "REVISION",
      converter = RevisionConverter.class,
      description =
          "Begin with the changes of this revision. If it lies beyond the cluster's next"
              + " revision, the watch begins with a reset and the present state instead.")
  @Nullable Long from;

  @Option(names = "--previous", description = "Also print the previous value of a key.")
  boolean previous;

  @Option(names = "--count", paramLabel = "COUNT", description = "Exit after this many events.")
  long count = Long.MAX_VALUE;

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      description =
          "Run this shell command for each event, one at a time. It reads the value of the key, or"
              + " the JSON of another kind of event, from its standard input. It gets the variables"
              + " LOCKSTEP_WATCH_EVENT, LOCKSTEP_WATCH_REVISION, LOCKSTEP_WATCH_NAME"
              + " (if the name is"
              + " text) and LOCKSTEP_WATCH_NAME_BASE64. If it fails, the watch exits"
              + " with its status.",
      converter = CallerBytes.Any.class)
  @Nullable String command;

  @Option(
      names = "--all-events",
      description =
          "When you watch one key, also run the command of --exec for the events 'delete',"
              + " 'expire' and 'reset'. These events have no value, so the command's input is"
              + " empty. By default, the watch skips them, and does not count them. With a prefix"
              + " or another kind, the command always gets all events.")
  boolean allEvents;

  @Override
  protected int run() throws IOException, InterruptedException {
    String kindName = kind.name().toLowerCase(Locale.ROOT);
    try (ApiWatch watch = api().watch(target(kindName))) {
      Times times = Times.of(invocation());
      long left = count;
      while (left > 0) {
        Json frame = watch.next();
        List<WatchedEvent> events = WatchedEvent.ofFrame(frame, kindName);
        for (int i = 0; i < events.size() && left > 0; i++) {
          left -= handle(events.get(i), times) ? 1 : 0;
        }
        if (left > 0 && frame.text("event").equals("state")) {
          markEndOfState(frame.number("revision"));
        }
        output().flush();
      }
    }
    return ExitStatus.OK;
  }

  private ApiWatch.Target target(String kindName) {
    if (initial && from != null) {
      throw CommandException.usage("--initial and --from exclude each other: give one of them");
    }
    if (count < 1 || (from != null && from < 1)) {
      throw CommandException.usage(
          (count < 1 ? "--count" : "--from") + " is too small: give at least 1");
    }
    if (allEvents && command == null) {
      throw CommandException.usage("--all-events needs a command: give one with --exec");
    }
    if (name.isEmpty() && !prefix) {
      throw CommandException.usage("the name is empty: add --prefix to watch all names");
    }
    return new ApiWatch.Target(
        kindName, Bytes.of(name), prefix, initial, from == null ? 0 : from, previous);
  }

  /** Returns false if it has skipped the event. */
  private boolean handle(WatchedEvent event, Times times) throws IOException, InterruptedException {
    String type = event.json().text("type");
    if (command == null) {
      output().line(output().isJson() ? event.json().toString() : event.line(times));
    } else if (type.equals("put") || allEvents || prefix || kind != Kind.KEY) {
      execute(command, event);
    } else {
      output().note("skipped the event '" + type + "', which has no value: see --all-events");
      return false;
    }
    return true;
  }

  private void markEndOfState(long revision) {
    if (initial && command == null && output().isJson()) {
      output().line(Json.object().put("revision", revision).put("type", "synced").toString());
    }
  }

  private void execute(String script, WatchedEvent event) throws IOException, InterruptedException {
    ProcessBuilder builder =
        ShellCommand.of(script, event.variables()).inheritIO().redirectInput(Redirect.PIPE);
    Process process = builder.start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(event.input());
    } catch (IOException ignored) {
      // The command need not read its input.
    }
    int status = process.waitFor();
    if (status != 0) {
      throw new CommandException(
          status,
          "the command failed with status %s. To continue, start the watch with %s"
              .formatted(status, event.resumeOption()));
    }
  }
}
