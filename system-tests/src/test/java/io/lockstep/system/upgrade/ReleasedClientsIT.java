package io.lockstep.system.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.clients.shards.WorkerGroup;
import io.lockstep.system.clients.shards.WorkerProcess;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The programs that were written for the releases work with the clients of the last release against
 * this node, and with the present clients against a node of that release. Each program gets a
 * prefix for its names, and prints "done".
 */
@ExtendWith(LockstepExtension.class)
class ReleasedClientsIT {
  private static final Path HOME = Path.of(System.getProperty("lockstep.home")).toAbsolutePath();
  private static final Path LIBRARIES = HOME.resolve("clients/cli/target/lib");

  /** Which of the two sides is of the last release. The other side is of this version. */
  enum Released {
    CLIENT,
    NODE
  }

  @TempDir private static Path nodeFolder;
  private static @Nullable LocalCluster releasedCluster;
  private static String releasedEndpoint = "";

  private final Set<String> tokensAtGateway = ConcurrentHashMap.newKeySet();
  private final String endpoint;

  @TempDir private Path folder;

  ReleasedClientsIT(LockstepNode node) {
    endpoint = node.endpoint();
  }

  @AfterAll
  static void stopReleasedNode() {
    if (releasedCluster != null) {
      releasedCluster.close();
    }
  }

  @BeforeAll
  static void startReleasedNode() throws IOException {
    LocalCluster cluster = LocalCluster.of(1, nodeFolder);
    releasedCluster = cluster;
    TestNodeProcess node = cluster.nodes.getFirst().release(Release.LAST);
    cluster.startAll();
    assertEquals(
        Release.LAST.level, Http.get(node.uri("/v1/cluster"), Program.BOUND).number("level"));
    releasedEndpoint = node.uri("").toString();
  }

  static List<Arguments> pairs() {
    return pairsFrom(Release.THIRD);
  }

  static List<Arguments> pairsForJava() {
    return pairsFrom(Release.FOURTH);
  }

  static List<Arguments> pairsForGoAndNode() {
    return pairsFrom(Release.SIXTH);
  }

  /** The release of each program from {@code first} on, with each side. */
  private static List<Arguments> pairsFrom(Release first) {
    return EnumSet.range(first, Release.LAST).stream()
        .flatMap(release -> Stream.of(Released.values()).map(side -> Arguments.of(release, side)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("pairsForJava")
  void compiledJavaProgramWorks(Release release, Released side) throws Exception {
    runJava(release, "Program", side);
  }

  /** Each case is a method of the program. */
  @Test
  void edgeCasesOfTheFourthReleaseWorkWithThePresentJavaClient() throws Exception {
    runJava(Release.FOURTH, "EdgeCases", Released.NODE);
  }

  private void runJava(Release release, String type, Released side) throws Exception {
    Path libraries = side == Released.CLIENT ? Release.LAST.clientLibraries() : LIBRARIES;
    String classPath = compile(release, type) + File.pathSeparator + libraries.resolve("*");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    run(side, List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, type));
  }

  @Test
  void backupWorksThroughAGatewayThatTheStartupFileNames() throws Exception {
    Path launcher = HOME.resolve("bin/lockstep");
    HttpServer gateway =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0,
            "/",
            this::passOnlyTypeAndOwnHeaders);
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

      run(Released.NODE, List.of("sh", "-c", script, "" + launcher, "" + startup));

      assertEquals(Set.of("Bearer ci"), tokensAtGateway);
    } finally {
      gateway.stop(0);
    }
  }

  private void passOnlyTypeAndOwnHeaders(HttpExchange exchange) throws IOException {
    tokensAtGateway.add("" + exchange.getRequestHeaders().getFirst("Authorization"));
    var node = URI.create(releasedEndpoint + exchange.getRequestURI()).toURL().openConnection();
    try (exchange;
        var body = node.getInputStream()) {
      exchange.getResponseHeaders().set("Content-Type", node.getContentType());
      node.getHeaderFields()
          .forEach((name, values) -> {
            if (name != null && name.toLowerCase(Locale.ROOT).startsWith("lockstep-")) {
              exchange.getResponseHeaders().put(name, values);
            }
          });
      exchange.sendResponseHeaders(200, 0);
      body.transferTo(exchange.getResponseBody());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void pythonProgramWorks(Release release, Released side) throws Exception {
    runPython(release.read("program.py"), side);
  }

  @Test
  void pythonHabitsOfTheFourthReleaseWorkWithThePresentClient() throws Exception {
    runPython(Release.FOURTH.read("habits.py"), Released.NODE);
  }

  private void runPython(String code, Released side) throws Exception {
    Path source =
        side == Released.NODE ? Python.CLIENT.resolve("src") : install().resolve("python");
    Path program = Files.writeString(folder.resolve("program.py"), code);
    run(side, Python.command(List.of("PYTHONPATH=" + source), program.toString()));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void shellScriptWorks(Release release, Released side) throws Exception {
    Path bin = (side == Released.NODE ? HOME : install()).resolve("bin");
    Path script = Files.writeString(folder.resolve("program.bash"), release.read("program.bash"));
    // This folder cannot be created, so the release takes no time to make a class cache.
    String cache = side == Released.NODE ? "" : script.resolve("cache").toString();
    run(
        side,
        List.of(
            "PATH=" + bin + ":" + System.getenv("PATH"),
            "LOCKSTEP_CACHE=" + cache,
            "bash",
            script.toString()));
  }

  @ParameterizedTest
  @MethodSource("pairsForGoAndNode")
  void goProgramWorks(Release release, Released side) throws Exception {
    Path module = (side == Released.NODE ? HOME.resolve("clients") : install()).resolve("go");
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
    run(side, List.of(folder.resolve("program").toString()));
  }

  @ParameterizedTest
  @MethodSource("pairsForGoAndNode")
  void nodeProgramWorks(Release release, Released side) throws Exception {
    Files.createSymbolicLink(
        Files.createDirectory(folder.resolve("node_modules")).resolve("lockstep-client"),
        side == Released.NODE ? NodeJs.CLIENT : Release.LAST.nodeClient());
    Path program = Files.writeString(folder.resolve("program.mjs"), release.read("program.mjs"));
    run(side, NodeJs.command(program.toString()));
  }

  @Test
  void releasedWorkerTakesAndHandsOverShardsThatAreGivenBackAndDrained() throws Exception {
    try (WorkerGroup group = new WorkerGroup(endpoint, folder)) {
      WorkerProcess released = group.startReleased("released", install());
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

  private Path install() throws IOException {
    return Release.LAST.installClients(Files.createTempDirectory(folder, "clients"));
  }

  private void run(Released side, List<String> command) throws Exception {
    String node = side == Released.NODE ? releasedEndpoint : endpoint;
    List<String> arguments = new ArrayList<>(List.of("LOCKSTEP_ENDPOINTS=" + node));
    arguments.addAll(command);
    arguments.add(folder.getFileName() + "/");
    try (Program program = new Program(folder, Path.of("/usr/bin/env"), arguments)) {
      assertEquals("done\n", program.ok());
    }
  }

  private static Path releasedClientJar() throws IOException {
    Path libraries = Release.LAST.clientLibraries();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(libraries, "lockstep-client-*")) {
      return jars.iterator().next();
    }
  }

  private Path compile(Release release, String type) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    Path source =
        Files.writeString(classes.resolve(type + ".java"), release.read(type + ".source"));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String[] arguments = {"-proc:none", "-cp", releasedClientJar().toString(), source.toString()};
    int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
    assertEquals(0, status, () -> errors.toString(UTF_8));
    return classes;
  }
}
