package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.clients.shards.WorkerGroup;
import io.lockstep.system.clients.shards.WorkerProcess;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The programs that were written for a release work against this node: with the clients of that
 * release, and with the present ones. Each program gets a prefix for its names, and prints "done".
 */
@ExtendWith(LockstepExtension.class)
class ReleasedClientsIT {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home")).toAbsolutePath();
  private static final Path LIBRARIES = HOME.resolve("clients/cli/target/lib");

  private final Set<String> tokensAtGateway = ConcurrentHashMap.newKeySet();
  private final String endpoint;

  @TempDir private Path folder;
  private int programs;

  ReleasedClientsIT(LockstepNode node) {
    endpoint = node.endpoint();
  }

  /** Each older program with the present client, and the last one also with its own. */
  static List<Arguments> pairs() {
    return pairsFrom(Release.THIRD);
  }

  /** The third release's program lists each constant of two enums, so it needs its own jar. */
  static List<Arguments> pairsForJava() {
    return pairsFrom(Release.FOURTH);
  }

  static List<Arguments> pairsForGoAndNode() {
    return pairsFrom(Release.SIXTH);
  }

  /** The release of the program, and that of its client; null for the present client. */
  private static List<Arguments> pairsFrom(Release first) {
    List<Arguments> pairs = new ArrayList<>();
    EnumSet.range(first, Release.LAST).forEach(release -> pairs.add(Arguments.of(release, null)));
    pairs.add(Arguments.of(Release.LAST, Release.LAST));
    return pairs;
  }

  /** The same for the clients of older releases. */
  private static List<Arguments> olderPairsFrom(Release first) {
    return EnumSet.range(first, Release.LAST).stream()
        .filter(release -> release != Release.LAST)
        .map(release -> Arguments.of(release, release))
        .toList();
  }

  static List<Arguments> olderPairs() {
    return olderPairsFrom(Release.THIRD);
  }

  static List<Arguments> olderPairsForGoAndNode() {
    return olderPairsFrom(Release.SIXTH);
  }

  @ParameterizedTest
  @MethodSource("pairsForJava")
  void compiledJavaProgramWorks(Release release, @Nullable Release client) throws Exception {
    runJava(compile(release, "Program", Release.LAST.clientLibraries()), "Program", client);
  }

  @InGroup(Group.OLDER_RELEASES)
  @ParameterizedTest
  @MethodSource("olderPairs")
  void olderProgramsWorkWithTheirOwnClients(Release release, Release client) throws Exception {
    runJavaWithBothClients(release, "Program");
    pythonProgramWorks(release, client);
    shellScriptWorks(release, client);
  }

  @InGroup(Group.OLDER_RELEASES)
  @ParameterizedTest
  @MethodSource("olderPairsForGoAndNode")
  void olderProgramsWorkWithTheirOwnGoAndNodeClients(Release release, Release client)
      throws Exception {
    goProgramWorks(release, client);
    nodeProgramWorks(release, client);
  }

  /** Each case is a method of the program. */
  @Test
  void edgeCasesOfTheFourthReleaseWorkWithThePresentJavaClient() throws Exception {
    runJava(
        compile(Release.FOURTH, "EdgeCases", Release.LAST.clientLibraries()), "EdgeCases", null);
  }

  @InGroup(Group.OLDER_RELEASES)
  @Test
  void edgeCasesThatWereCompiledWithTheFourthReleaseWork() throws Exception {
    runJavaWithBothClients(Release.FOURTH, "EdgeCases");
  }

  private void runJavaWithBothClients(Release release, String type) throws Exception {
    Path classes = compile(release, type, release.clientLibraries());
    runJava(classes, type, release);
    runJava(classes, type, null);
  }

  private void runJava(Path classes, String type, @Nullable Release client) throws Exception {
    Path libraries = client == null ? LIBRARIES : client.clientLibraries();
    String classPath = classes + File.pathSeparator + libraries.resolve("*");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    run(List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, type));
  }

  @Test
  void backupWorksThroughAGatewayThatTheStartupFileNames() throws Exception {
    saveBackupThroughGateway(null);
  }

  @InGroup(Group.OLDER_RELEASES)
  @Test
  void backupOfTheFourthReleaseWorksThroughThatGateway() throws Exception {
    saveBackupThroughGateway(Release.FOURTH);
  }

  private void saveBackupThroughGateway(@Nullable Release client) throws Exception {
    Path launcher = (client == null ? HOME : install(client)).resolve("bin/lockstep");
    HttpServer gateway =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0,
            "/",
            this::passOnlyContentType);
    gateway.start();
    try {
      Path startup =
          Files.writeString(
              folder.resolve("startup"),
              "export LOCKSTEP_AUTH_TOKEN=ci LOCKSTEP_ENDPOINTS=http://127.0.0.1:"
                  + gateway.getAddress().getPort());
      String script =
          "unset LOCKSTEP_ENDPOINTS; "
              + "BASH_ENV=$1 \"$0\" backup save saved --timeout=1m >&2 && echo done";
      String cache = client == null ? "" : startup.resolve("cache").toString();

      run(List.of("LOCKSTEP_CACHE=" + cache, "sh", "-c", script, "" + launcher, "" + startup));

      assertEquals(Set.of("Bearer ci"), tokensAtGateway);
    } finally {
      gateway.stop(0);
    }
  }

  private void passOnlyContentType(HttpExchange exchange) throws IOException {
    tokensAtGateway.add("" + exchange.getRequestHeaders().getFirst("Authorization"));
    var node = URI.create(endpoint + exchange.getRequestURI()).toURL().openConnection();
    try (exchange;
        var body = node.getInputStream()) {
      exchange.getResponseHeaders().set("Content-Type", node.getContentType());
      exchange.sendResponseHeaders(200, 0);
      body.transferTo(exchange.getResponseBody());
    }
  }

  @Test
  void doubleForTestsOfTheThirdReleaseStillCompiles() throws Exception {
    Path classes = compile(Release.THIRD, "BusyLock", LIBRARIES);
    assertTrue(Files.exists(classes.resolve("BusyLock.class")));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void pythonProgramWorks(Release release, @Nullable Release client) throws Exception {
    runPython(release.read("program.py"), client);
  }

  @InGroup(Group.OLDER_RELEASES)
  @Test
  void pythonHabitsOfTheFourthReleaseWorkWithItsClient() throws Exception {
    runPython(Release.FOURTH.read("habits.py"), Release.FOURTH);
  }

  @Test
  void pythonHabitsOfTheFourthReleaseWorkWithThePresentClient() throws Exception {
    runPython(Release.FOURTH.read("habits.py"), null);
  }

  private void runPython(String code, @Nullable Release client) throws Exception {
    Path source = client == null ? Python.CLIENT.resolve("src") : install(client).resolve("python");
    Path program = Files.writeString(folder.resolve("program.py"), code);
    run(Python.command(List.of("PYTHONPATH=" + source), program.toString()));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void shellScriptWorks(Release release, @Nullable Release client) throws Exception {
    Path bin = (client == null ? HOME : install(client)).resolve("bin");
    Path script = Files.writeString(folder.resolve("program.bash"), release.read("program.bash"));
    // This folder cannot be created, so the release takes no time to make a class cache.
    String cache = client == null ? "" : script.resolve("cache").toString();
    run(
        List.of(
            "PATH=" + bin + ":" + System.getenv("PATH"),
            "LOCKSTEP_CACHE=" + cache,
            "bash",
            script.toString()));
  }

  @ParameterizedTest
  @MethodSource("pairsForGoAndNode")
  void goProgramWorks(Release release, @Nullable Release client) throws Exception {
    Path module = (client == null ? HOME.resolve("clients") : install(client)).resolve("go");
    Files.writeString(folder.resolve("program.go"), release.read("program.go"));
    // The script sets the import path, because the module has the name of its repository.
    String script =
        """
        module=$(go -C '%1$s' list -m)
        sed -i -E "s|\\"[^\\"]+/clients/go\\"|\\"$module\\"|" program.go
        go mod init program
        go mod edit -require "$module@v0.0.0" -replace "$module="'%1$s'
        go build program.go
        """
            .formatted(module.normalize());
    Go.NEWEST.run(folder, script);
    run(List.of(folder.resolve("program").toString()));
  }

  @ParameterizedTest
  @MethodSource("pairsForGoAndNode")
  void nodeProgramWorks(Release release, @Nullable Release client) throws Exception {
    Files.createSymbolicLink(
        Files.createDirectory(folder.resolve("node_modules")).resolve("lockstep-client"),
        client == null ? NodeJs.CLIENT : client.nodeClient());
    Path program = Files.writeString(folder.resolve("program.mjs"), release.read("program.mjs"));
    run(NodeJs.OLDEST.command(program.toString()));
  }

  @Test
  void releasedWorkerTakesAndHandsOverShardsThatAreGivenBackAndDrained() throws Exception {
    moveShardsBesideWorkerOf(Release.LAST);
  }

  @InGroup(Group.OLDER_RELEASES)
  @Test
  void workerOfTheFourthReleaseTakesAndHandsOverTheseShards() throws Exception {
    moveShardsBesideWorkerOf(Release.FOURTH);
  }

  private void moveShardsBesideWorkerOf(Release release) throws Exception {
    try (WorkerGroup group = new WorkerGroup(endpoint, folder)) {
      WorkerProcess released = group.startReleased("released", install(release));
      group.awaitWork(Map.of("released", 8));

      group.makeFail("broken");
      Thread broken = group.startJava("broken", UnaryOperator.identity());
      group.await("four given-back shards", health -> health.summary().givenBack() == 4);
      group.awaitWork(Map.of("released", 8));
      broken.interrupt();

      group.startJava("new", UnaryOperator.identity());
      group.run("shards", "drain", group.name, "released", "--wait").ok();
      group.awaitWork(Map.of("new", 8));

      group.client().cancelDrain("released");
      group.run("shards", "drain", group.name, "new", "--wait").ok();
      group.awaitWork(Map.of("released", 8));
      released.assertAlive();
    }
  }

  private Path install(Release release) throws IOException {
    return release.installClients(Files.createTempDirectory(folder, "clients"));
  }

  private void run(List<String> command) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("LOCKSTEP_ENDPOINTS=" + endpoint));
    arguments.addAll(command);
    arguments.add(folder.getFileName() + "-" + ++programs + "/");
    try (Program program = new Program(folder, Path.of("/usr/bin/env"), arguments)) {
      assertEquals("done\n", program.ok());
    }
  }

  private static Path clientJar(Path libraries) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(libraries, "lockstep-client-*")) {
      return jars.iterator().next();
    }
  }

  private Path compile(Release release, String type, Path libraries) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    Path source =
        Files.writeString(classes.resolve(type + ".java"), release.read(type + ".source"));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String[] arguments = {"-proc:none", "-cp", clientJar(libraries).toString(), source.toString()};
    int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
    assertEquals(0, status, () -> errors.toString(UTF_8));
    return classes;
  }
}
