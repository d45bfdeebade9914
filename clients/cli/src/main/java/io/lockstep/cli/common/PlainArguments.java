package io.lockstep.cli.common;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the usual calls of the commands that scripts run most. Picocli would double their time: its
 * class files are too old for the class cache, and it reads annotations through generated classes.
 *
 * <p>A call is plain if it has only operands and {@link CommonOptions}, and no value is empty or
 * begins with a dash. Picocli reads all other calls, and reports all mistakes.
 */
public final class PlainArguments {
  /** A {@link ClusterCommand} that can run without picocli. */
  public interface Receiver {
    /** Sets the fields of the positional parameters. Returns false if their number is wrong. */
    boolean setOperands(List<String> operands);
  }

  private PlainArguments() {}

  /** Returns the command as picocli would fill it, or null if the call is not plain. */
  public static @Nullable BaseCommand read(
      Class<? extends BaseCommand> type, List<String> arguments) {
    if (!Receiver.class.isAssignableFrom(type)) {
      return null;
    }
    ClusterCommand command = create(type.asSubclass(ClusterCommand.class));
    List<String> operands = new ArrayList<>();
    Set<String> given = new HashSet<>();
    for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
      String word = words.next();
      if (isValue(word)) {
        operands.add(word);
        continue;
      }
      String[] parts = word.split("=", 2);
      String name = parts[0].equals("-o") ? "--output" : parts[0];
      String value = parts.length == 2 ? parts[1] : words.hasNext() ? words.next() : "";
      if (!isValue(value) || !given.add(name) || !command.common.set(name, value)) {
        return null;
      }
    }
    return ((Receiver) command).setOperands(operands) ? command : null;
  }

  private static boolean isValue(String word) {
    return !word.isEmpty() && !word.startsWith("-");
  }

  private static ClusterCommand create(Class<? extends ClusterCommand> type) {
    try {
      return type.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(type + " needs a public constructor", e);
    }
  }
}
