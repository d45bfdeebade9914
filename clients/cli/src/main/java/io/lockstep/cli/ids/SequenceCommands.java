package io.lockstep.cli.ids;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.keys.KeyOutput;
import io.lockstep.client.Ids;
import io.lockstep.client.Json;
import io.lockstep.client.SequenceInfo;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read and set sequences. */
public final class SequenceCommands {
  private static final String NAME = "The name of the sequence.";

  private SequenceCommands() {}

  /** {@code lockstep id set}. */
  @Command(
      description = {
        "Set the next id or the maximum of a sequence.",
        "A sequence that is already past --next keeps its position, so the command is safe to"
            + " repeat. Between a restore and the first id, --next undoes the leap or ends the"
            + " wait: give an id above all that are in use, and at least the backup's."
      })
  public static final class Set extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    String name = "";

    @Option(names = "--next", paramLabel = "ID", description = "No later id is below this one.")
    @Nullable Long next;

    @Option(
        names = "--max",
        paramLabel = "ID",
        description =
            "The greatest id, such as 2147483647 for an INT column. After it, the sequence refuses."
                + " 9223372036854775807 removes the maximum.")
    @Nullable Long max;

    @Override
    protected int run() {
      SequenceInfo sequence = set();
      output().result(json(sequence), table(List.of(sequence)));
      if (sequence.state() == SequenceInfo.State.WAITING) {
        output().warn("The sequence refuses ids after a restore, until you give it --next.");
      } else if (sequence.state() == SequenceInfo.State.LEAPED && next != null) {
        long least = sequence.backupNext().orElseThrow();
        output().warn("The sequence keeps its leap. To undo it, give at least " + least + ".");
      }
      return ExitStatus.OK;
    }

    private SequenceInfo set() {
      if (next != null) {
        Ids ids = lockstep().ids();
        return max == null ? ids.set(name, next) : ids.set(name, next, max);
      }
      if (max == null) {
        throw CommandException.usage("Give --next, --max or both.");
      }
      return lockstep().ids().setMax(name, max);
    }
  }

  /** {@code lockstep id get}. */
  @Command(
      description = {
        "Show a sequence without taking an id.",
        "All returned ids are less than RESERVED BELOW. The leader may hold up to 1000 unused ids"
            + " below it."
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
        .put("reserved_below", Long.toString(sequence.reservedBelow()))
        .put("max", text(sequence.max()))
        .put("state", state(sequence))
        .put("backup_next", text(sequence.backupNext()));
  }

  private static Table table(List<SequenceInfo> sequences) {
    Table table = new Table("NAME", "STATE", "RESERVED BELOW", "MAX", "USED", "NEXT IN BACKUP");
    for (SequenceInfo one : sequences) {
      boolean waits = one.state() == SequenceInfo.State.WAITING;
      table.row(
          one.name(),
          state(one),
          waits ? null : one.reservedBelow(),
          text(one.max()),
          waits || one.max().isEmpty() ? null : usedPercent(one) + "%",
          text(one.backupNext()));
    }
    return table;
  }

  private static long usedPercent(SequenceInfo sequence) {
    return (long) (100.0 * (sequence.reservedBelow() - 1) / sequence.max().orElseThrow());
  }

  private static String state(SequenceInfo sequence) {
    return sequence.state().name().toLowerCase(Locale.ROOT);
  }

  private static @Nullable String text(OptionalLong id) {
    return id.isPresent() ? Long.toString(id.getAsLong()) : null;
  }
}
