package io.lockstep.ops;

import io.lockstep.ops.cli.BackupSummaryCommand;
import io.lockstep.ops.cli.BuildVersion;
import io.lockstep.ops.cli.CertsCommand;
import io.lockstep.ops.cli.ExtractCommand;
import io.lockstep.ops.cli.LauncherCommand;
import io.lockstep.ops.cli.NodeCommand;
import io.lockstep.ops.cli.RecoverCommand;
import io.lockstep.ops.cli.RestoreCommand;
import io.lockstep.ops.cli.UsageErrors;
import io.lockstep.ops.cli.VersionCommand;
import io.lockstep.ops.config.Defaults;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.HeapAdvice;
import io.lockstep.ops.config.StartupException;
import io.lockstep.ops.node.FileModes;
import io.lockstep.ops.node.Libraries;
import io.lockstep.ops.node.LogQueue;
import io.lockstep.ops.node.ThreadLimit;
import io.lockstep.ops.rehearsal.RehearseCommand;
import io.lockstep.ops.testkit.TemporaryNode;
import io.lockstep.ops.testkit.TestControl;
import io.lockstep.ops.up.UpCommand;
import io.lockstep.settings.Secrets;
import io.lockstep.systemd.JournalLevel;
import java.io.PrintWriter;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The {@code lockstep} program. */
@Command(
    name = "lockstep",
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class,
    description = "A strongly consistent coordination service over plain HTTP.")
public final class Main {
  private static final List<Class<?>> COMMANDS =
      List.of(
          LauncherCommand.Up.class,
          NodeCommand.class,
          RestoreCommand.class,
          RecoverCommand.class,
          ExtractCommand.class,
          BackupSummaryCommand.class,
          CertsCommand.class,
          LauncherCommand.Prepare.class,
          RehearseCommand.class,
          VersionCommand.class,
          HelpCommand.class);

  /** Not {@code rehearse}, because all users share the class cache that its JVM writes. */
  private static final Set<String> WRITE_PRIVATE_FILES =
      Set.of("node", "restore", "recover", "certs");

  private static final String LOG_LEVEL = "LOCKSTEP_LOG_LEVEL";

  private Main() {}

  public static void main(String[] arguments) {
    try {
      runAndExit(arguments);
    } catch (RuntimeException | Error failure) {
      ThreadLimit.exitIfCauseOf(failure);
      throw failure;
    }
  }

  private static void runAndExit(String[] arguments) {
    if (arguments.length > 0 && arguments[0].equals("up")) {
      List<String> options = List.of(arguments).subList(1, arguments.length);
      UpCommand.ofProcess().ifPresent(up -> System.exit(up.run(options)));
    }
    // Java caches the address of a host name for 30 s. Cache it for 1 s, because it may change.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    // Only the operating system resolves names. The DNS client of Vert.x would ask public name
    // servers if /etc/resolv.conf lists none.
    System.setProperty("vertx.disableDnsResolver", "true");
    // Chronicle would load system.properties from the working folder, or from its parent.
    System.getProperties().putIfAbsent("system.properties", "/dev/null");
    // Logback would take an empty level for DEBUG.
    if (!isSet(LOG_LEVEL) && System.getProperty(LOG_LEVEL) == null) {
      System.setProperty(LOG_LEVEL, "INFO");
    }
    // Load only the node command: loading all commands would take a tenth of the startup time.
    boolean node = arguments.length > 0 && arguments[0].equals("node");
    CommandLine program =
        node ? Libraries.initializeDuring(() -> program(List.of(NodeCommand.class))) : program();
    if (arguments.length > 0 && WRITE_PRIVATE_FILES.contains(arguments[0])) {
      FileModes.restrictNewFiles();
    }
    boolean isTemporary = node && arguments.length == 1 && isSet(TestControl.VARIABLE);
    int status = run(program, isTemporary ? TemporaryNode.arguments() : arguments, System.getenv());
    LogQueue.ofProcess().stop();
    System.exit(status);
  }

  private static boolean isSet(String variable) {
    return !System.getenv().getOrDefault(variable, "").isBlank();
  }

  static CommandLine program() {
    return program(COMMANDS);
  }

  private static CommandLine program(List<Class<?>> commands) {
    CommandLine program = new CommandLine(new Main());
    commands.forEach(program::addSubcommand);
    return program;
  }

  static int run(CommandLine program, String[] arguments, Map<String, String> environment) {
    PrintWriter err = program.getErr();
    program.setParameterExceptionHandler(new UsageErrors(message -> message));
    program.setExecutionExceptionHandler((failure, line, parsed) -> {
      ThreadLimit.exitIfCauseOf(failure);
      if (failure instanceof StartupException refused) {
        LogQueue.ofProcess().stop();
        LogQueue.printLast(err, "lockstep: " + Secrets.hide(String.valueOf(refused.getMessage())));
        return refused.exitCode().status();
      }
      throw failure;
    });
    List<String> given = List.of(arguments);
    boolean help = given.contains("--help") || given.contains("-h");
    if (!help && !given.isEmpty() && given.getFirst().equals("node")) {
      CommandLine node = Objects.requireNonNull(program.getSubcommands().get("node"));
      try {
        Defaults defaults = Defaults.of(arguments, environment, node);
        defaults
            .unknownVariables()
            .forEach(line -> err.println(JournalLevel.ofWarning("lockstep: warning: " + line)));
        node.setDefaultValueProvider(defaults);
        program.setParameterExceptionHandler(new UsageErrors(defaults::withOrigins));
      } catch (IllegalArgumentException wrong) {
        err.println(
            JournalLevel.ofError("lockstep: " + Secrets.hide(String.valueOf(wrong.getMessage()))));
        err.flush();
        return ExitCode.USAGE.status();
      }
    }
    // An unknown command is an error even if --help follows it.
    boolean unknown =
        !given.isEmpty()
            && !given.getFirst().startsWith("-")
            && !program.getSubcommands().containsKey(given.getFirst());
    try {
      return program.execute(unknown ? new String[] {given.getFirst()} : arguments);
    } catch (OutOfMemoryError tooSmall) {
      ThreadLimit.exitIfCauseOf(tooSmall);
      err.println(JournalLevel.ofError("lockstep: " + HeapAdvice.afterOutOfMemory()));
      err.flush();
      return ExitCode.OUT_OF_MEMORY.status();
    }
  }
}
