package io.lockstep.cli.ids;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.keys.KeyOutput;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.SequenceInfo;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read and set sequences. */
public final class SequenceCommands {
  private static final String NAME = "The name of the sequence.";
  private static final String POSITION = "reserved_below";

  private SequenceCommands() {}

  /** {@code lockstep id set}. */
  @Command(
      description = {
        "Set the next id or the maximum of a sequence.",
        "Without --force, --next only raises the sequence, so the command is safe to repeat."
      })
  public static final class Set extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    String name = "";

    @Option(
        names = "--next",
        paramLabel = "ID",
        description = "From now on, the sequence returns no id below this one.")
    @Nullable Long next;

    @Option(
        names = "--max",
        paramLabel = "ID",
        description =
            "The greatest id, such as 2147483647 for an INT column. After it, the sequence gives no"
                + " more ids. 9223372036854775807 removes the maximum.")
    @Nullable Long max;

    @Option(
        names = "--force",
        description =
            "Let --next also lower the sequence. After a restore, a sequence skips far ahead, or"
                + " returns no ids if that would exceed its maximum. Use this option to undo the"
                + " skip or to let the sequence continue. It then goes no lower than its position"
                + " in the backup. Stop its clients first, and give an id above all that are in"
                + " use, or ids will repeat.")
    boolean force;

    @Override
    protected int run() {
      if (next == null && (force || max == null)) {
        throw CommandException.usage(
            force ? "--force needs --next." : "Give --next, --max or both.");
      }
      Json body =
          Json.object()
              .put("next", Objects.toString(next, null))
              .put("max", Objects.toString(max, null))
              .put("force", force ? true : null);
      String path = "/v1/ids/" + ApiRequest.escape(name) + ":set";
      Json sequence = api().call(ApiRequest.post(path).body(body)).json();
      output().result(sequence, addRow(newTable(), name, sequence));
      String note = noteOn(sequence);
      if (note != null) {
        output().warn(note);
      }
      return next != null && waits(sequence) ? ExitStatus.REFUSED : ExitStatus.OK;
    }

    /** Says why the sequence does not continue at {@code --next}, or that it was there before. */
    private @Nullable String noteOn(Json sequence) {
      long position = Long.parseLong(sequence.text(POSITION));
      if (waits(sequence)) {
        return "The sequence still refuses ids after a restore. To end the wait, give --next with"
            + " the next unused id of your database, and --force.";
      } else if (next == null) {
        return null;
      } else if (position <= next) {
        return sequence.flag("changed")
            ? null
            : "Nothing has changed: the sequence was already at " + position + ".";
      }
      return force
          ? "The sequence continues at " + position + ", where the backup has it."
          : "--next has not moved the sequence, which is already at "
              + position
              + ". Only --force lowers it, and ids that are in use would then repeat.";
    }
  }

  /** {@code lockstep id get}. */
  @Command(
      description = {
        "Show a sequence without taking an id.",
        "All ids that the sequence has returned are less than the number in RESERVED BELOW."
            + " The leader may still hold up to 1000 unused ids below that number."
      })
  public static final class Get extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    String name = "";

    @Override
    protected int run() {
      SequenceInfo sequence =
          lockstep()
              .ids()
              .sequence(name)
              .orElseThrow(() ->
                  CommandException.refused(
                      "There is no sequence '" + name + "'. 'lockstep id list' shows all."));
      output().result(json(sequence), table(List.of(sequence)));
      return ExitStatus.OK;
    }
  }

  /** {@code lockstep id list}. */
  @Command(description = "List the sequences, with their maximum and their state after a restore.")
  public static final class ListAll extends ClusterCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "List only the names with this prefix.")
    String prefix = "";

    @Override
    protected int run() {
      List<SequenceInfo> all = lockstep().ids().sequences(prefix).toList();
      List<Json> items = all.stream().map(SequenceCommands::json).toList();
      output().result(Json.object().put("items", items), table(all));
      return ExitStatus.OK;
    }
  }

  /** Ids are text, because they can exceed the integers that JSON keeps exact. */
  private static Json json(SequenceInfo sequence) {
    return KeyOutput.put(Json.object(), sequence.name(), "name", "name_b64")
        .put(POSITION, Long.toString(sequence.reservedBelow()))
        .put("max", text(sequence.max()))
        .put("state", state(sequence))
        .put("backup_next", text(sequence.backupNext()));
  }

  private static Table table(List<SequenceInfo> sequences) {
    Table table = newTable();
    sequences.forEach(one -> addRow(table, one.name(), json(one)));
    return table;
  }

  private static Table newTable() {
    return new Table("NAME", "STATE", "RESERVED BELOW", "MAX", "USED", "NEXT IN BACKUP");
  }

  private static Table addRow(Table table, Object name, Json sequence) {
    boolean hasMax = sequence.has("max");
    table.row(
        name,
        sequence.text("state"),
        waits(sequence) ? null : Long.valueOf(sequence.text(POSITION)),
        hasMax ? sequence.text("max") : null,
        hasMax && !waits(sequence) ? usedPercent(sequence) + "%" : null,
        sequence.has("backup_next") ? sequence.text("backup_next") : null);
    return table;
  }

  private static boolean waits(Json sequence) {
    return sequence.text("state").equals("waiting");
  }

  private static long usedPercent(Json sequence) {
    long reserved = Long.parseLong(sequence.text(POSITION)) - 1;
    return (long) (100.0 * reserved / Long.parseLong(sequence.text("max")));
  }

  private static String state(SequenceInfo sequence) {
    return sequence.state().name().toLowerCase(Locale.ROOT);
  }

  private static @Nullable String text(OptionalLong id) {
    return id.isPresent() ? Long.toString(id.getAsLong()) : null;
  }
}
