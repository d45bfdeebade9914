package io.lockstep.ops.config;

import io.lockstep.settings.Setting;
import io.lockstep.settings.SettingsReader;
import io.lockstep.settings.Spelling;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Finds the values of options that are not on the command line: first in the environment ({@code
 * LOCKSTEP_CLIENT} for {@code --client}), then in the configuration file of {@code --config} or
 * {@code LOCKSTEP_CONFIG}.
 */
public final class Defaults implements IDefaultValueProvider {
  /**
   * Known variables that match no option. The launcher, the log configuration, container images and
   * clients use them.
   */
  private static final Set<String> OTHER_VARIABLES =
      Set.of(
          "LOCKSTEP_AUTH_TOKEN",
          "LOCKSTEP_AUTH_TOKEN_FILE",
          "LOCKSTEP_CACHE",
          "LOCKSTEP_CERTS",
          "LOCKSTEP_CLI_JAVA_OPTS",
          "LOCKSTEP_CLIENT_CONFIG",
          "LOCKSTEP_DUE",
          "LOCKSTEP_ENDPOINTS",
          "LOCKSTEP_HOLDING",
          "LOCKSTEP_JAR",
          "LOCKSTEP_JAVA_HOME",
          "LOCKSTEP_LOCK_NAME",
          "LOCKSTEP_LOCK_TOKEN",
          "LOCKSTEP_REMOVED_MAY_JOIN",
          "LOCKSTEP_RUN",
          "LOCKSTEP_SHARD",
          "LOCKSTEP_SHARD_COUNT",
          "LOCKSTEP_TEST_CONTROL",
          "LOCKSTEP_URL_FILE",
          "LOCKSTEP_TIMEOUT",
          "LOCKSTEP_TRUST_LOCAL_USERS",
          "LOCKSTEP_HEAP",
          "LOCKSTEP_HOME",
          "LOCKSTEP_JAVA_OPTS",
          "LOCKSTEP_KEEP_ORDER",
          "LOCKSTEP_LOG_LEVEL",
          "LOCKSTEP_VERSION");

  /** Variables that Kubernetes and Docker set for a service named lockstep. */
  private static final Pattern OF_A_SERVICE =
      Pattern.compile("LOCKSTEP_(.*_)?(SERVICE_(HOST|PORT.*)|PORT|PORT_\\d+_(TCP|UDP).*)");

  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

  private final Map<String, String> environment;
  private final OptionNames names;
  private final Map<String, Setting> file;

  /** The settings that {@link #defaultValue} has found, by option name with dashes. */
  private final Map<String, Setting> used = new TreeMap<>();

  private Defaults(Map<String, String> environment, OptionNames names, Map<String, Setting> file) {
    this.environment = environment;
    this.names = names;
    this.file = file;
  }

  /**
   * Reads the configuration file, if {@code --config} or {@code LOCKSTEP_CONFIG} names one.
   *
   * @param command the command whose options the file may set
   * @throws IllegalArgumentException if the file has an error; the message names the error and its
   *     line
   */
  public static Defaults of(
      String[] arguments, Map<String, String> environment, CommandLine command) {
    OptionNames names = new OptionNames(command);
    String path = configFile(arguments, environment);
    return new Defaults(environment, names, path == null ? Map.of() : read(path, names));
  }

  private static Map<String, Setting> read(String path, OptionNames names) {
    try {
      return SettingsReader.read(Path.of(path), names.known());
    } catch (NoSuchFileException missing) {
      throw new IllegalArgumentException("there is no configuration file " + path, missing);
    } catch (IOException unreadable) {
      String cause = ErrorMessage.of(unreadable);
      throw new IllegalArgumentException(
          "configuration file " + (cause.startsWith(path) ? cause : path + ": " + cause),
          unreadable);
    }
  }

  private static @Nullable String configFile(String[] arguments, Map<String, String> environment) {
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].startsWith("--config=")) {
        return arguments[i].substring("--config=".length());
      }
      if (arguments[i].equals("--config") && i + 1 < arguments.length) {
        return arguments[i + 1];
      }
    }
    String written = environment.get("LOCKSTEP_CONFIG");
    if (written == null) {
      return null;
    }
    String path = Setting.ofVariable("LOCKSTEP_CONFIG", written).value();
    if (path.isEmpty()) {
      throw new IllegalArgumentException("LOCKSTEP_CONFIG is empty: name a file, or unset it");
    }
    return path;
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || !OptionNames.isSetting(option)) {
      return null;
    }
    String name = OptionNames.of(option);
    String variable = OptionNames.variable(name);
    String written = environment.get(variable);
    try {
      Setting setting = written == null ? file.get(name) : Setting.ofVariable(variable, written);
      if (setting == null) {
        return null;
      }
      used.put("--" + name, setting);
      return name.equals("data") ? DataFolder.of(setting) : setting.value();
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(
          argument.command().commandLine(), "--" + name + ": " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Appends the origin (variable, or file and line) of each option that {@code message} mentions.
   * Skips options that were given on the command line.
   */
  public String withOrigins(String message) {
    Set<String> named =
        OPTION.matcher(message).results().map(MatchResult::group).collect(Collectors.toSet());
    String origins =
        used.entrySet().stream()
            .filter(setting -> named.contains(setting.getKey()))
            .map(setting -> setting.getKey() + " is set by " + setting.getValue().origin())
            .collect(Collectors.joining("; "));
    return origins.isEmpty() ? message : message + " (" + origins + ")";
  }

  /** A warning for each unknown environment variable that begins with LOCKSTEP_. */
  public List<String> unknownVariables() {
    return environment.keySet().stream()
        .filter(variable -> variable.toUpperCase(Locale.ROOT).startsWith(OptionNames.PREFIX))
        .filter(variable -> !isKnown(variable))
        .sorted()
        .map(this::unknown)
        .toList();
  }

  private boolean isKnown(String variable) {
    return names.known().stream().map(OptionNames::variable).anyMatch(variable::equals)
        || OTHER_VARIABLES.contains(variable)
        || OF_A_SERVICE.matcher(variable).matches();
  }

  private String unknown(String variable) {
    String name = SettingsReader.plainName(variable);
    String nearest = Spelling.nearest(name, names.known()).orElse(null);
    return "the environment variable "
        + variable
        + " is not one of Lockstep's and has no effect"
        + (nearest == null ? "" : "; did you mean " + OptionNames.variable(nearest) + "?");
  }
}
