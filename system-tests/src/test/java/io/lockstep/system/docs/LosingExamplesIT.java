package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each example that takes a grant while a rival holds it. The example must do no work, write
 * nothing and release nothing.
 */
@Execution(ExecutionMode.SAME_THREAD)
class LosingExamplesIT {
  private static final Pattern BLOCK = Pattern.compile("(?sm)^ *```(\\w*)\n(.*?)^ *```");

  private static final List<String> LANGUAGES =
      List.of("sh", "bash", "shell", "java", "python", "go", "js");

  private static final Pattern TAKES_A_GRANT =
      Pattern.compile(
          "(?i):(acquire|campaign|claim|join)\\b|lockstep (lock|elect|once|semaphore|shard) "
              + "|\\.(lock|withLock|mutex|semaphore|once|campaign|shards)\\("
              + "|\\.election\\([^;]*\\.run\\(|@SchedulerLock|LockRegistry|examples/hold.lock");

  /** The usual wait of an example, in each language. */
  private static final Pattern WAIT =
      Pattern.compile("(?<=ofSeconds\\(|wait=|--wait |waitMs: )30(?=\\D)");

  /** An example that loses prints only responses and statuses. The last line is of {@link Tab}. */
  private static final Pattern NO_WORK =
      Pattern.compile("\\{.*}|status \\d+|another client .*|job started");

  private static final String JAVA =
      """
      import io.lockstep.client.*;
      String consume(int shard) { return "work"; }
      void main() throws Exception { try (Lockstep ls = Lockstep.connect()) {
      CODE}}
      """;

  private static final String SPRING =
      """
      import module java.base;
      import io.lockstep.client.Condition;
      import io.lockstep.client.Lockstep;
      import io.lockstep.shedlock.JobLocks;
      import io.lockstep.spring.integration.LockstepLockRegistry;
      import net.javacrumbs.shedlock.spring.annotation.*;
      import org.springframework.beans.factory.annotation.Autowired;
      import org.springframework.boot.ApplicationRunner;
      import org.springframework.context.annotation.Bean;
      import org.springframework.context.event.EventListener;
      import org.springframework.integration.leader.DefaultCandidate;
      import org.springframework.integration.leader.event.OnGrantedEvent;
      import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
      import org.springframework.scheduling.annotation.*;
      import org.springframework.stereotype.Component;
      """;

  private static final String PYTHON = "import lockstep\nls = lockstep.connect()\n";

  private static final String NODE =
      """
      globalThis.client = new (await import("lockstep-client")).Lockstep();
      globalThis.work = globalThis.writeReport = () => console.log("work");
      """;

  record Example(String place, String language, String code) {
    boolean usesOnlyCurl() {
      return code.contains("curl ") && !TAKES_A_GRANT.matcher(withoutUrls()).find();
    }

    private String withoutUrls() {
      return code.replaceAll("/v1/\\S+", "");
    }

    /** The others may wait without a limit. */
    boolean endsByItself() {
      return usesOnlyCurl() || code.contains("examples/hold") || WAIT.matcher(code).find();
    }

    List<String> build(Path folder, int port) throws Exception {
      String text = WAIT.matcher(code).replaceAll("1").replace(":8400", ":" + port);
      Tools.require("jq", "jq");
      if (text.contains("ruby ")) {
        Tools.require("ruby", "ruby");
      }
      return switch (language) {
        case "java" -> {
          Files.createFile(folder.resolve("exit"));
          yield javaTab(text).build(folder);
        }
        case "python" -> new Tab("Python", PYTHON + text).build(folder);
        case "go" -> new Tab("Go", text).build(folder);
        case "js" -> new Tab("Node", NODE + text).build(folder);
        default -> {
          Files.createSymbolicLink(folder.resolve("bin"), Tab.ROOT.resolve("bin"));
          Files.createSymbolicLink(folder.resolve("examples"), Tab.ROOT.resolve("examples"));
          String withoutTables = text.replaceAll("(?m)^lockstep elections show .*", "");
          yield List.of("bash", "-c", withoutTables + "\nwait");
        }
      };
    }

    private static Tab javaTab(String text) {
      if (text.contains("@Component")) {
        return new Tab("Spring Boot", text);
      } else if (text.contains("@Bean")) {
        return new Tab("Spring Boot", SPRING + "@Component class Planner {" + text + "}");
      } else if (text.contains("@Configuration")) {
        String bean = text.replace("@Configuration", "@Component").replace("Jobs", "Planner");
        return new Tab("Spring Boot", SPRING + bean);
      }
      return new Tab("Java", text.contains(" main(") ? text : JAVA.replace("CODE", text));
    }

    /** A scheduled job does not wait, but tries again. */
    boolean hasLostTo(RivalProxy rival) {
      return rival.hasAnsweredAWait() || (code.contains("@Scheduled") && rival.attempts() > 1);
    }

    @Override
    public String toString() {
      return place;
    }
  }

  private static LockstepNode node;

  @TempDir Path folder;

  @BeforeAll
  static void startNode() {
    node = LockstepNode.start();
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  static Stream<Example> withCurl() throws IOException {
    return examples().stream().filter(Example::usesOnlyCurl);
  }

  static Stream<Example> withAClient() throws IOException {
    return examples().stream().filter(example -> !example.usesOnlyCurl());
  }

  @ParameterizedTest
  @MethodSource("withCurl")
  void exampleWithCurlLeavesTheRivalAlone(Example example) throws Exception {
    runAgainstARival(example);
  }

  @InGroup(Group.PLATFORMS)
  @ParameterizedTest
  @MethodSource("withAClient")
  void exampleWithAClientLeavesTheRivalAlone(Example example) throws Exception {
    runAgainstARival(example);
  }

  private void runAgainstARival(Example example) throws Exception {
    node.clear();
    try (RivalProxy rival = new RivalProxy(node.endpoint());
        Lockstep client = node.connect();
        Program loser = start(example, rival.port())) {
      if (!example.endsByItself()) {
        loser.awaitWhileAlive("wait", () -> example.hasLostTo(rival) || !loser.isAlive());
        stopWithDescendants(loser);
      }
      loser.awaitStatus();

      System.out.println(example + ":\n" + loser.output() + loser.errors());
      rival.assertRivalHasAllItsGrants();
      assertEquals(List.of(), client.kv().list(""));
      assertEquals(
          List.of(), loser.output().lines().filter(NO_WORK.asMatchPredicate().negate()).toList());
    }
  }

  private static void stopWithDescendants(Program program) {
    List<ProcessHandle> descendants =
        ProcessHandle.of(program.pid()).stream().flatMap(ProcessHandle::descendants).toList();
    program.stop();
    descendants.forEach(ProcessHandle::destroy);
    Program.until("their end", () -> descendants.stream().noneMatch(ProcessHandle::isAlive));
  }

  private Program start(Example example, int port) throws Exception {
    String url = "http://127.0.0.1:" + port;
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-uLOCKSTEP_CERTS",
                "-uLOCKSTEP_AUTH_TOKEN",
                "-uLOCKSTEP_AUTH_TOKEN_FILE",
                "SPRING_MAIN_BANNER_MODE=off",
                "LOGGING_LEVEL_ROOT=off",
                "H=" + url,
                "LOCKSTEP_ENDPOINTS=" + url,
                "PATH=" + Tab.ROOT + "/bin:" + System.getenv("PATH")));
    arguments.addAll(example.build(folder, port));
    return new Program(folder, Path.of("/usr/bin/env"), arguments);
  }

  private static List<Example> examples() throws IOException {
    List<Example> examples = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      for (Matcher block = BLOCK.matcher(text); block.find(); ) {
        String code = block.group(2);
        // The blocks of Spring's page name no language. Other such blocks need real hosts.
        String language = code.strip().startsWith("@") ? "java" : block.group(1);
        if (LANGUAGES.contains(language) && TAKES_A_GRANT.matcher(code).find()) {
          long line = text.substring(0, block.start()).lines().count() + 1;
          examples.add(new Example(Tab.ROOT.relativize(page) + ":" + line, language, code));
        }
      }
    }
    assertTrue(examples.size() >= 40, "the examples are found: " + examples);
    String folder = Tab.ROOT + "/examples/";
    String python = "PYTHONPATH=" + Tab.ROOT + "/clients/python/src python3 -B ";
    examples.add(new Example("worker.py", "bash", python + folder + "worker.py -- echo work"));
    examples.add(new Example("nightly-backup.sh", "bash", folder + "nightly-backup.sh 1 echo"));
    return examples;
  }

  private static List<Path> pages() throws IOException {
    Stream<Path> readmes =
        Stream.of("README.md", "clients/node/README.md", "clients/python/README.md")
            .map(Tab.ROOT::resolve);
    try (Stream<Path> docs = Files.walk(Tab.ROOT.resolve("docs"))) {
      return Stream.concat(readmes, docs.sorted())
          .filter(file -> file.toString().endsWith(".md"))
          // Its examples are tests, and each starts an empty node of its own.
          .filter(file -> !file.endsWith("test-your-service.md"))
          .toList();
    }
  }
}
