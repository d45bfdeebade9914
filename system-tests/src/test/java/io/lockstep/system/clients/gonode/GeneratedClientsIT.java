package io.lockstep.system.clients.gonode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates clients from a node's {@code /openapi.json} with OpenAPI Generator. Each runs its
 * program in {@code generated-clients} with a user's token, at revisions above 2^41.
 */
@InGroup(Group.PLATFORMS)
class GeneratedClientsIT {
  private static final String GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0";
  private static final Path SOURCES =
      Shell.TOP.resolve("system-tests/src/test/resources/generated-clients");
  private static final Path PYTHON = Path.of("/opt/lockstep-tests/python-hosts/bin");
  private static final Path JAVA = Path.of(System.getProperty("java.home"));
  private static final long FIRST_REVISION = (1L << 41) + 1;

  private static final String NPM_CI =
      "cp \"$SOURCES\"/package*.json . && npm ci --prefer-offline --ignore-scripts --no-audit >&2";

  @TempDir static Path shared;
  private static LocalCluster cluster;
  private static String endpoint;
  private static String token;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    withJava(Shell.of(shared, JAVA.resolve("bin")))
        .run(
            "mvn -B -q dependency:copy -Dmdep.stripVersion -DoutputDirectory=. -Dartifact="
                + GENERATOR);
    cluster = LocalCluster.started(1, shared);
    endpoint = cluster.leader().uri("").toString();
    Path data = cluster.leader().data;
    Curl.administrate(data, "PUT", "/v1/users/app", "{\"roles\":[\"root\"]}");
    String issued = Curl.administrate(data, "POST", "/v1/users/app:issue", "{}");
    token = new ObjectMapper().readTree(issued).get("token").asText();
    call("POST", "/v1/cluster/revision", "{\"at_least\":" + FIRST_REVISION + "}");
    call("POST", "/v1/auth", "{\"mode\":\"enforce\"}");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void goClientWorks() throws Exception {
    Shell shell = generate(Go.NEWEST.shell(folder), "-g go -o openapi -p withGoMod=false");
    shell.run("cp \"$SOURCES/scenario.go\" . && go mod init scenario && go build");
    assertScenario(shell, "./scenario", "go");
  }

  @Test
  void javaClientWorks() throws Exception {
    String options = "-g java -p useSingleRequestParameter=true,containerDefaultToNull=true";
    Shell shell = generate(Shell.of(folder, JAVA.resolve("bin")), options);
    shell.run(
        """
        cp "$SOURCES/Scenario.java" src/main/java
        mvn -B -q -Dmdep.outputFile=libraries compile dependency:build-classpath
        """);
    assertScenario(shell, "java -cp \"target/classes:$(cat libraries)\" Scenario", "java");
  }

  @Test
  void pythonClientWorks() throws Exception {
    Program.assumeInstalled(PYTHON.resolve("python3"));
    Shell shell = generate(Shell.of(folder, PYTHON), "-g python");
    shell.run("cp \"$SOURCES/scenario.py\" .");
    assertScenario(shell, "python3 scenario.py", "python");
  }

  @Test
  void typeScriptClientWorks() throws Exception {
    Shell shell = generate(NodeJs.shell(folder), "-g typescript-fetch -o client");
    shell.run(NPM_CI);
    shell.run(
        """
        cp "$SOURCES/scenario.ts" .
        node_modules/.bin/tsc --strict --skipLibCheck --module nodenext --types node scenario.ts
        """);
    assertScenario(shell, "node scenario.js", "typescript");
  }

  @Test
  void redoclyFindsNoError() throws Exception {
    Http.download(
        URI.create(endpoint + "/openapi.json"), folder.resolve("api.json"), Program.BOUND);
    Shell shell =
        NodeJs.shell(folder)
            .with("SOURCES=" + SOURCES, "REDOCLY_TELEMETRY=off")
            .with("REDOCLY_SUPPRESS_UPDATE_NOTICE=true");
    shell.run(NPM_CI);
    String report = shell.run("node_modules/.bin/redocly lint --format=json api.json");
    JsonNode errors = new ObjectMapper().readTree(report).at("/totals/errors");
    assertEquals("0", errors.asText(), report);
  }

  private static Shell withJava(Shell shell) {
    return shell.with("JAVA_HOME=" + JAVA, "MAVEN_OPTS=-XX:TieredStopAtLevel=1", "LC_ALL=C.UTF-8");
  }

  /** Generates a client without its tests and pages. Returns the shell for the further steps. */
  private static Shell generate(Shell ofLanguage, String options)
      throws IOException, InterruptedException {
    Shell shell = withJava(ofLanguage).with("SOURCES=" + SOURCES);
    shell.run(
        """
        "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -jar '%s' generate -i %s/openapi.json %s \\
          --global-property apiTests=false,modelTests=false,apiDocs=false,modelDocs=false
        """
            .formatted(shared.resolve("openapi-generator-cli.jar"), endpoint, options));
    return shell;
  }

  private static void assertScenario(Shell shell, String program, String language)
      throws IOException, InterruptedException {
    assertOutput(shell, program + " " + endpoint, language + "/today");
    try (LaterVersionProxy proxy = new LaterVersionProxy(endpoint)) {
      assertOutput(shell, program + " " + proxy.endpoint(), language + "/later");
    }
  }

  private static void assertOutput(Shell shell, String command, String name)
      throws IOException, InterruptedException {
    String output = shell.run(command + " " + token + " " + name);
    long lock = lastToken("/v1/locks/" + name);
    long election = lastToken("/v1/elections/" + name);
    Http.Answer key = call("GET", "/v1/kv/" + name, "");
    assertTrue(lock >= FIRST_REVISION, output);
    assertEquals("grün", key.text("value"));
    long created = key.number("create_revision");
    long latest = key.header("Lockstep-Revision");
    String expected =
        """
        acquired %1$s %2$d
        refused 423 lock-held %2$d
        read %2$d
        renewed 3600000
        wrote blue %3$d
        swapped grün
        refused revision-mismatch
        listed %1$s
        elected here %4$d
        refused stale-token
        cluster %5$d
        """
            .formatted(name, lock, created, election, latest);
    assertEquals(expected, output);
  }

  /** The token of the only grant, which its holder must have released. */
  private static long lastToken(String path) {
    JsonNode grant = call("GET", path + "?history", "").json().at("/history/0");
    assertEquals("released", grant.path("end").asText(), path);
    return grant.get("token").asLong();
  }

  private static Http.Answer call(String method, String path, String body) {
    String[] headers = {"Authorization", "Bearer " + token};
    Http.Answer answer =
        Http.send(method, URI.create(endpoint + path), body, Program.BOUND, headers);
    assertEquals(2, answer.status() / 100, answer.body());
    return answer;
  }
}
