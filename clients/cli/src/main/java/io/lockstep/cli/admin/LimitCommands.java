package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.settings.Spelling;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for the limits of the cluster. The node's response defines the limits' names. */
public final class LimitCommands {
  private static final String LIMITS = "/v1/cluster/limits";

  /** A response has this suffix on the name of each duration. */
  private static final String MILLIS = "_ms";

  private LimitCommands() {}

  private static List<String> names(Json limits) {
    return limits.fields().keySet().stream()
        .filter(field -> !field.equals("revision"))
        .map(field -> field.replaceFirst(MILLIS + "$", ""))
        .toList();
  }

  private static String value(Json limits, String name) {
    if (limits.has(name + MILLIS)) {
      return Durations.format(Duration.ofMillis(limits.number(name + MILLIS)));
    }
    long number = limits.number(name);
    return name.contains("bytes") ? Text.size(number) : Long.toString(number);
  }

  /** {@code limits}. */
  @Command(description = "Show the limits of the cluster.")
  public static final class Show extends AdminCommand {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json limits = get(LIMITS, consistency);
      Table table = new Table("LIMIT", "VALUE");
      names(limits).forEach(name -> table.row(name, value(limits, name)));
      output().result(limits, table);
      return ExitStatus.OK;
    }
  }

  /** {@code limits set}. */
  @Command(
      description = "Change limits of the cluster. The other limits stay.",
      footer = "Example: lockstep limits set quota_bytes=1GiB history_age_max=48h")
  public static final class Change extends AdminCommand {
    @Parameters(
        paramLabel = "LIMIT=VALUE",
        arity = "1..*",
        description = "A name from 'lockstep limits', and a number, size or duration.")
    List<String> changes = List.of();

    @Override
    protected int run() {
      if (!changes.stream().allMatch(change -> change.contains("="))) {
        throw CommandException.usage("write each change as LIMIT=VALUE, such as quota_bytes=1GiB");
      }
      Json before = get(LIMITS);
      Json body = Json.object();
      for (String change : changes) {
        String[] parts = change.split("=", 2);
        String name = known(parts[0], names(before));
        if (body.has(name)) {
          throw CommandException.usage(name + " is given twice: remove one of them");
        }
        body.put(name, parse(name, parts[1].strip(), before.has(name + MILLIS)));
      }
      Json after = post(LIMITS, body, Retry.KEYED);
      Table table = new Table("LIMIT", "BEFORE", "NOW");
      body.fields().keySet().forEach(n -> table.row(n, value(before, n), value(after, n)));
      output().result(after, table);
      return ExitStatus.OK;
    }

    private static String known(String given, List<String> names) {
      String name = given.strip().toLowerCase(Locale.ROOT).replace('-', '_');
      if (names.contains(name)) {
        return name;
      }
      throw CommandException.usage(
          Spelling.nearest(name.replaceFirst(MILLIS + "$", ""), names)
              .map(nearest -> "there is no limit '" + given + "': did you mean " + nearest + "?")
              .orElse("there is no such limit: 'lockstep limits' shows the names"));
    }

    /** The node reads a size such as 1GiB itself. */
    private static Object parse(String name, String text, boolean isDuration) {
      if (isDuration) {
        return Durations.parse(text).toMillis() + "ms";
      }
      if (text.matches("\\d{1,18}")) {
        return Long.valueOf(text);
      }
      if (!name.contains("bytes")) {
        throw CommandException.usage(name + " is a count: give a whole number");
      }
      return text;
    }
  }
}
