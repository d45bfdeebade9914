package io.lockstep.ops.config;

import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Maps a command's options to their names in the environment and in configuration files. */
final class OptionNames {
  static final String PREFIX = "LOCKSTEP_";

  private final SortedSet<String> known = new TreeSet<>();

  OptionNames(CommandLine command) {
    command.getCommandSpec().options().stream()
        .filter(OptionNames::isSetting)
        .forEach(option -> known.add(of(option)));
  }

  /** Whether the option can be set in the environment or a file. */
  static boolean isSetting(OptionSpec option) {
    return !option.usageHelp() && !option.versionHelp() && !of(option).equals("check");
  }

  /** The option's name without dashes in front. */
  static String of(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> name.startsWith("--"))
        .findFirst()
        .orElse(option.longestName())
        .replaceFirst("^-+", "");
  }

  /** The environment variable of this option. */
  static String variable(String name) {
    return PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  SortedSet<String> known() {
    return Collections.unmodifiableSortedSet(known);
  }
}
