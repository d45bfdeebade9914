package io.lockstep.cli.common;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps {@code --wait} from taking the name of a group or the id of a session as its duration. */
public final class OptionalDuration implements IParameterPreprocessor {
  public static final String NO_LIMIT = "36500d";

  @Override
  @SuppressWarnings("JdkObsolete") // picocli passes a Stack
  public boolean preprocess(
      Stack<String> rest, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    boolean attached = "=".equals(info.get("separator"));
    if (!attached && !rest.isEmpty() && !rest.peek().matches("(?s)\\s*(?!0[xX])[0-9].*")) {
      rest.push(NO_LIMIT);
    }
    return false;
  }
}
