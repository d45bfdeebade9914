package io.lockstep.bench.jobs;

import io.lockstep.bench.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs a command under a lock.
 *
 * @param installation its file or folder
 * @param cache the folder that its first start fills, if it has one
 * @param prefix gives the words before the command, for the name of a job
 */
public record Wrapper(
    String title, Path installation, @Nullable Path cache, Function<String, List<String>> prefix) {
  private static final Pattern MODULES = Pattern.compile("(?m)^cli_modules\\+?=(.*)$");

  public static Wrapper etcdctl(Path program, int port) {
    String endpoints = "--endpoints=127.0.0.1:" + port;
    return new Wrapper(
        "etcdctl lock", program, null, job -> List.of(program.toString(), endpoints, "lock", job));
  }

  public static Wrapper lockstepRun(Path program, int port) {
    return new Wrapper("lockstep-run once", program, null, job -> once(program, port, job));
  }

  /**
   * Installs the command line of a built checkout in a new folder. Like the package for a
   * processor, it gets a Java runtime of its own, so it shares no file with the nodes.
   */
  public static Wrapper installLockstep(Path checkout, Path folder, int port) throws IOException {
    Path home = folder.resolve("home");
    Path cache = Files.createDirectories(folder.resolve("cache"));
    Path program = Files.createDirectories(home.resolve("bin")).resolve("lockstep");
    Files.createDirectories(home.resolve("lib"));
    copy(checkout.resolve("bin/lockstep-cli"), program);
    copy(checkout.resolve("bin/include"), home.resolve("bin/include"));
    copy(checkout.resolve("clients/cli/target/lib"), home.resolve("lib/cli"));
    Commands.run(
        Path.of(System.getProperty("java.home"), "bin", "jlink").toString(),
        "--add-modules=" + javaModules(checkout),
        "--no-header-files",
        "--no-man-pages",
        "--output=" + home.resolve("runtime"));
    List<String> variables = List.of("env", "LOCKSTEP_CACHE=" + cache);
    return new Wrapper(
        "lockstep once",
        home,
        cache,
        job -> Stream.concat(variables.stream(), once(program, port, job).stream()).toList());
  }

  /** The modules of the runtime in the package of the command line, with commas between them. */
  static String javaModules(Path checkout) throws IOException {
    Matcher lines = MODULES.matcher(Files.readString(checkout.resolve("packaging/assemble")));
    return lines.results().map(line -> line.group(1)).collect(Collectors.joining());
  }

  private static void copy(Path from, Path to) throws IOException {
    Commands.run("cp", "-R", from.toString(), to.toString());
  }

  private static List<String> once(Path program, int port, String job) {
    return List.of(program.toString(), "once", job, "--every=24h", "--endpoints=127.0.0.1:" + port);
  }

  /** The words that run a command as this job. */
  List<String> command(String job, String... command) {
    List<String> words = new ArrayList<>(prefix.apply(job));
    words.add("--");
    words.addAll(List.of(command));
    return words;
  }
}
