package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs a copy of {@code bin/lockstep} with a fake JDK that prints its arguments, so that each test
 * takes milliseconds.
 */
@Execution(ExecutionMode.CONCURRENT)
class LauncherTest {
  private static final Path BIN = Path.of("..", "bin").toAbsolutePath().normalize();

  /**
   * The fake {@code java}: writes the class cache if requested, and otherwise prints its arguments.
   */
  private static final String JAVA =
      """
      #!/bin/bash
      for argument in "$@"; do
        case "$argument" in
          -XX:AOTCacheOutput=*) echo "${@: -2}" > "${argument#*=}"; exit ${REHEARSAL_STATUS:-0} ;;
          rehearse) exit ;;
        esac
      done
      printf 'locale %s\\n' "${LC_ALL:-}"
      printf '%s\\n' "$@"
      """;

  @TempDir private Path directory;
  private Path checkout;
  private Path jdk;

  private record Run(int status, String output) {}

  @BeforeEach
  void layOut() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    checkout = Files.createDirectory(directory.resolve("checkout"));
    Files.createDirectory(checkout.resolve("bin"));
    for (String script : List.of("lockstep", "lockstep-up")) {
      Files.copy(BIN.resolve(script), checkout.resolve("bin").resolve(script));
      makeExecutable(checkout.resolve("bin").resolve(script));
    }
    jdk = Files.createDirectories(directory.resolve("jdk/bin")).getParent();
    writeRelease("25.0.1");
    script(jdk.resolve("bin/java"), JAVA);
  }

  @Test
  void helpWithoutABuildPrintsTheCommandsAtOnce() throws Exception {
    for (String argument : List.of("help", "--help", "-h")) {
      Run help = launch(Map.of(), argument);
      assertEquals(0, help.status(), help.output());
      assertTrue(help.output().contains("restore  make the first node"), help.output());
      assertFalse(help.output().contains("Building"), help.output());
    }
  }

  @Test
  void unknownCommandWithoutABuildIsNamedAndListsTheCommands() throws Exception {
    Run unknown = launch(Map.of(), "status");
    assertEquals(ExitCode.USAGE.status(), unknown.status(), unknown.output());
    assertTrue(unknown.output().contains("unknown command 'status'"), unknown.output());
    assertTrue(unknown.output().contains("recover"), unknown.output());
  }

  @ParameterizedTest
  @CsvSource({"--prot 1,--prot", "--base-port 80,80", "--base-port,--base-port", "--data=,--data"})
  void wrongOptionOfUpExitsWithTheStatusOfWrongOptions(String options, String named)
      throws Exception {
    List<String> arguments = new ArrayList<>(List.of("up"));
    arguments.addAll(List.of(options.split(" ")));
    Run wrong = launch(Map.of(), arguments.toArray(String[]::new));
    assertEquals(ExitCode.USAGE.status(), wrong.status(), wrong.output());
    assertTrue(wrong.output().contains(named), wrong.output());
  }

  @ParameterizedTest
  @CsvSource({
    "'','',-Xms1024m,-Xmx1024m",
    "512m,'',-Xms512m,-Xmx512m",
    "512 MB,'',-Xms512m,-Xmx512m",
    "4GiB,'',-Xms4096m,-Xmx4096m",
    "'',-Xmx512m,-Xms512m,-Xmx512m",
    "'',-Xmx536870912,-Xms512m,-Xmx536870912",
    "'',-Xmx4g,-Xms1024m,-Xmx4g",
    "'',-Xmx512m -Xms64m,-Xms64m,-Xmx512m",
  })
  void heapSizeStartsTheJvmWithAnInitialSizeBelowIt(
      String heap, String options, String initial, String maximum) throws Exception {
    build();
    Run node =
        launch(Map.of("LOCKSTEP_HEAP", heap, "LOCKSTEP_JAVA_OPTS", options), "node", "--id", "n1");
    assertEquals(0, node.status(), node.output());
    assertEquals(initial, last(node, "-Xms"));
    assertEquals(maximum, last(node, "-Xmx"));
  }

  @ParameterizedTest
  @CsvSource({"512", "much", "-5m", "16m"})
  void heapSizeThatIsNotUnderstoodIsRefused(String heap) throws Exception {
    build();
    Run node = launch(Map.of("LOCKSTEP_HEAP", heap), "node");
    assertEquals(ExitCode.USAGE.status(), node.status(), node.output());
    assertTrue(node.output().contains("LOCKSTEP_HEAP is '" + heap + "'"), node.output());
  }

  @Test
  void updateOfTheJdkRenewsTheClassCache() throws Exception {
    build();
    String notice = "Preparing a fast start";
    assertTrue(launch(Map.of(), "node").output().contains(notice));
    Run second = launch(Map.of(), "node");
    assertFalse(second.output().contains(notice), second.output());
    assertTrue(second.output().contains("-XX:AOTCache="), second.output());
    writeRelease("25.0.2");
    Run updated = launch(Map.of(), "node");
    assertTrue(updated.output().contains(notice), updated.output());
  }

  @Test
  void prepareReplacesAQuickClassCacheByOneThatWasMadeUnderLoad() throws Exception {
    build();
    Path cache = checkout.resolve("ops/target/lockstep/lockstep.aot");
    assertEquals(0, launch(Map.of(), "prepare", "--quick").status());
    assertEquals(List.of("--load 0"), Files.readAllLines(cache));
    assertEquals(0, launch(Map.of(), "prepare").status());
    assertEquals(List.of("--load 30"), Files.readAllLines(cache));
    for (String command : List.of("prepare", "prepare --quick", "node")) {
      Run again = launch(Map.of(), command.split(" "));
      assertFalse(again.output().contains("Preparing"), again.output());
    }
  }

  @Test
  void failedRehearsalIsReportedAndLeavesNoClassCache() throws Exception {
    build();
    Run node = launch(Map.of("REHEARSAL_STATUS", "1"), "node");
    assertEquals(0, node.status(), node.output());
    assertTrue(node.output().contains("no class cache could be made"), node.output());
    assertFalse(node.output().contains("-XX:AOTCache="), node.output());
  }

  @Test
  void unknownOptionOfPrepareIsRefused() throws Exception {
    Run prepare = launch(Map.of(), "prepare", "--fast");
    assertEquals(ExitCode.USAGE.status(), prepare.status(), prepare.output());
    assertTrue(prepare.output().contains("'--fast'"), prepare.output());
  }

  @Test
  void installationThatTheUserCannotWriteStarts() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    build();
    String[] asNobody = {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"};
    Map<String, String> noHome = Map.of("HOME", "/nonexistent");
    Run slow = run(asNobody, noHome, "node", "--id", "n1");
    assertEquals(0, slow.status(), slow.output());
    assertTrue(slow.output().contains("lockstep prepare"), slow.output());
    assertFalse(slow.output().contains("-XX:AOTCache="), slow.output());
    assertEquals(0, launch(Map.of(), "prepare").status());
    Run fast = run(asNobody, noHome, "node", "--id", "n1");
    assertEquals(0, fast.status(), fast.output());
    assertTrue(fast.output().contains("-XX:AOTCache="), fast.output());
  }

  @Test
  void prepareNamesAQuickClassCacheThatTheUserCannotReplace() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    build();
    assertEquals(0, launch(Map.of(), "prepare", "--quick").status());
    String[] asNobody = {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"};
    Run prepare = run(asNobody, Map.of("HOME", "/nonexistent"), "prepare");
    assertEquals(0, prepare.status(), prepare.output());
    assertTrue(prepare.output().contains("this user cannot replace"), prepare.output());
  }

  @Test
  void packageKeepsItsClassCacheWhereItsUserCanWrite() throws Exception {
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    Path jar = Files.createDirectories(checkout.resolve("lib")).resolve("ops-1.jar");
    Files.writeString(jar, "one");
    Path folder = Files.createDirectory(directory.resolve("a cache"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    String[] asNobody = {"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"};
    for (String variable : List.of("LOCKSTEP_CACHE", "CACHE_DIRECTORY")) {
      Files.writeString(jar, variable);
      Map<String, String> environment = Map.of("HOME", "/nonexistent", variable, folder.toString());
      Run first = run(asNobody, environment, "node");
      assertTrue(first.output().contains("Preparing a fast start"), first.output());
      Run second = run(asNobody, environment, "node");
      assertFalse(second.output().contains("Preparing a fast start"), second.output());
      assertTrue(last(second, "-XX:AOTCache=").contains(folder + "/"), second.output());
      // A package of another build may have files of the same time and size.
      Files.writeString(jar, variable.toLowerCase(Locale.ROOT));
      Run other = run(asNobody, environment, "node");
      assertTrue(other.output().contains("Preparing a fast start"), other.output());
    }
  }

  @Test
  void sourcesThatAreNewerThanTheBuildAreNamedAndBuilt() throws Exception {
    build();
    Path source = Files.createDirectories(checkout.resolve("ops/src/main")).resolve("New.java");
    Files.createFile(source);
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(1)));
    Path mvn = jdk.resolve("bin/mvn");
    script(mvn, "#!/bin/bash\ntouch -d '1 minute' ops/target/lockstep/lib/ops-2.jar\n");
    Map<String, String> path = Map.of("PATH", mvn.getParent() + ":" + System.getenv("PATH"));
    String warning = "the sources are newer than the program";
    Run old = launch(path, "node");
    assertTrue(old.output().contains(warning), old.output());
    assertTrue(old.output().contains("ops-1.jar"), old.output());
    Run prepare = launch(path, "prepare");
    assertEquals(0, prepare.status(), prepare.output());
    Run built = launch(path, "node");
    assertFalse(built.output().contains(warning), built.output());
    assertTrue(built.output().contains("ops-2.jar"), built.output());
    assertFalse(built.output().contains("ops-1.jar"), built.output());
  }

  @Test
  void commandsThatStartAtOnceBuildOnce() throws Exception {
    Path mvn = jdk.resolve("bin/mvn");
    String build =
        """
        #!/bin/bash
        echo build >> builds
        sleep 0.5
        mkdir -p ops/target/lockstep/lib
        touch ops/target/lockstep/lib/ops-1.jar
        """;
    script(mvn, build);
    Map<String, String> path = Map.of("PATH", mvn.getParent() + ":" + System.getenv("PATH"));
    try (ExecutorService commands = Executors.newFixedThreadPool(3)) {
      for (Future<Run> command :
          commands.invokeAll(
              Collections.<Callable<Run>>nCopies(3, () -> launch(path, "version")))) {
        assertEquals(0, command.get().status(), command.get().output());
      }
    }
    assertEquals(List.of("build"), Files.readAllLines(checkout.resolve("builds")));
  }

  @Test
  void onlyCertsHasBouncyCastleOnItsClassPath() throws Exception {
    build();
    Files.createFile(checkout.resolve("ops/target/lockstep/lib/bcprov-1.jar"));
    assertFalse(launch(Map.of(), "node").output().contains("bcprov"));
    assertTrue(launch(Map.of(), "certs", "ca").output().contains("ops-1.jar:"));
    assertTrue(launch(Map.of(), "certs", "ca").output().contains("bcprov-1.jar"));
  }

  /** In the C locale the JVM cannot open files whose names are not ASCII. */
  @ParameterizedTest
  @CsvSource({
    "C,C,C.UTF-8",
    "'',POSIX,C.UTF-8",
    "'','',C.UTF-8",
    "de_DE.UTF-8,C,de_DE.UTF-8",
    "'',de_DE.UTF-8,''"
  })
  void cLocaleIsReplacedByOneThatKnowsAllCharacters(String all, String language, String expected)
      throws Exception {
    build();
    Run node = launch(Map.of("LC_ALL", all, "LC_CTYPE", "", "LANG", language), "version");
    assertEquals("locale " + expected, last(node, "locale"));
  }

  @Test
  void upWaitsAsLongAsTheNodesMakeProgress() throws Exception {
    // One such line every 10 s, so 13 of them take longer than the timeout of 120 s.
    String waited = "$(grep -c '^Waiting for n1: ' " + directory.resolve("data.out") + ")";
    Run up = up("[ " + waited + " -lt 13 ]", "replays entry $calls");
    assertTrue(up.output().contains("Lockstep is up"), up.output());
    long lines = up.output().lines().filter(line -> line.startsWith("Waiting for n1: ")).count();
    assertTrue(lines > 12, up.output());
  }

  @Test
  void upGivesUpWhenNothingChanges() throws Exception {
    Run up = up("true", "waits for n4");
    assertEquals(1, up.status(), up.output());
    assertTrue(
        up.output().contains("n1 is not ready, and nothing has changed for 120 s: waits for n4"),
        up.output());
  }

  /**
   * Runs {@code up} with a fast clock until it ends or prints its greeting.
   *
   * @param notReady while this holds a node answers 503
   * @param detail the reason that the node gives
   */
  private Run up(String notReady, String detail) throws Exception {
    Path library =
        Stream.of("x86_64", "aarch64")
            .map(of -> Path.of("/usr/lib/" + of + "-linux-gnu/faketime/libfaketime.so.1"))
            .filter(Files::exists)
            .findFirst()
            .orElse(null);
    Assumptions.assumeTrue(library != null, "needs libfaketime");
    build();
    script(jdk.resolve("bin/java"), JAVA.replace("printf '%s", "exec sleep infinity\nprintf '%s"));
    script(
        jdk.resolve("bin/curl"),
        """
        #!/bin/bash
        echo >> CALLS
        calls=$(wc -l < CALLS)
        if NOT_READY; then
          printf '{"checks":[{"name":"leader","ok":false,"detail":"%s"}]}\\n503' "DETAIL"
        else
          printf '{"leader":"n1"}\\n200'
        fi
        """
            .replace("CALLS", directory.resolve("calls").toString())
            .replace("NOT_READY", notReady)
            .replace("DETAIL", detail));
    String untilUp =
        """
        "$0" up --data "$1" > "$1.out" 2>&1 & up=$!
        until grep -q 'Lockstep is up' "$1.out" || ! kill -0 $up 2> /dev/null; do sleep 5; done
        kill $up 2> /dev/null; wait $up; status=$?; cat "$1.out"; exit $status
        """;
    return start(
        List.of(
            "bash",
            "-c",
            untilUp,
            checkout.resolve("bin/lockstep").toString(),
            directory.resolve("data").toString()),
        Map.of(
            "PATH",
            jdk.resolve("bin") + ":" + System.getenv("PATH"),
            "LD_PRELOAD",
            library.toString(),
            "FAKETIME",
            "+0 x100"));
  }

  private void build() throws IOException {
    Path lib = Files.createDirectories(checkout.resolve("ops/target/lockstep/lib"));
    Files.createFile(lib.resolve("ops-1.jar"));
  }

  private void writeRelease(String version) throws IOException {
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
  }

  private static void script(Path file, String text) throws IOException {
    Files.writeString(file, text);
    makeExecutable(file);
  }

  private static void makeExecutable(Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static String last(Run run, String prefix) {
    return run.output().lines().filter(line -> line.startsWith(prefix)).toList().getLast();
  }

  private Run launch(Map<String, String> environment, String... arguments) throws Exception {
    return run(new String[0], environment, arguments);
  }

  private Run run(String[] before, Map<String, String> environment, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>(List.of(before));
    command.add(checkout.resolve("bin/lockstep").toString());
    command.addAll(List.of(arguments));
    return start(command, environment);
  }

  private Run start(List<String> command, Map<String, String> environment) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    builder.environment().put("JAVA_HOME", jdk.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(60, TimeUnit.SECONDS), output);
    return new Run(process.exitValue(), output);
  }
}
