package io.lockstep.system.clients.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.junit.AutoConfigureLockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import io.lockstep.system.harness.Program;
import java.io.PrintWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestContextManager;

/** Runs its static classes in another JVM, in which LOCKSTEP_ENDPOINTS names a second node. */
class RealClusterIT {
  private static final String HOME = System.getProperty("lockstep.home");
  private static final String VARIABLE = "LOCKSTEP_ENDPOINTS";
  private static final String REAL = System.getenv(VARIABLE);
  private static final CountDownLatch KIT_BEGAN = new CountDownLatch(1);
  private static final CountDownLatch KIT_ENDED = new CountDownLatch(1);
  private static final CountDownLatch BASE_BEGAN = new CountDownLatch(1);
  private static final CountDownLatch OTHER_ENDED = new CountDownLatch(1);

  private static LockstepNode real;

  @TempDir Path folder;

  @BeforeAll
  static void startNode() {
    real = LockstepNode.start();
  }

  @AfterAll
  static void stopNode() {
    real.close();
  }

  @Test
  void cutReachesAServiceWhoseVariableTheTestHasStubbed() throws Exception {
    run(HOME, "1 passed, 0 skipped", "Stubbed");
  }

  @Test
  void parallelClassWithoutTheKitKeepsItsCluster() throws Exception {
    run(HOME, "7 passed, 0 skipped", "Base", "WithTheKit", "WithoutTheKit");
  }

  @Test
  void assumptionSkipsAClassWhoseNodeCannotStart() throws Exception {
    run(folder.toString(), "1 passed, 1 skipped", "Skipped", "WithoutServer");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Deleting", "SharedContext"})
  void kitFailsAtOnceIfTheShellHasTheVariable(String test) throws Exception {
    try (Lockstep client = real.connect()) {
      client.kv().put("kept", "1");

      String output = output(HOME, /* testNodes= */ "", test);

      assertTrue(output.contains("0 passed, 0 skipped, 1 failed"), output);
      assertTrue(output.contains("env -u " + VARIABLE), output);
      assertTrue(client.kv().get("kept").isPresent());
    }
  }

  @Test
  void classKeepsTheNodeOfASharedSpringContextWhenAnotherEnds() throws Exception {
    run(HOME, "1 passed, 0 skipped", "SharedContext");
  }

  /** The variable names the second node, as under the kit of a parent process. */
  private void run(String home, String result, String... classes) throws Exception {
    String output = output(home, /* testNodes= */ real.endpoint(), classes);
    assertTrue(output.contains(result + ", 0 failed"), output);
  }

  private String output(String home, String testNodes, String... classes) throws Exception {
    List<String> arguments =
        List.of(
            "-uLOCKSTEP_CERTS",
            "-uLOCKSTEP_AUTH_TOKEN",
            "-uLOCKSTEP_AUTH_TOKEN_FILE",
            "LOCKSTEP_ENDPOINTS=" + real.endpoint(),
            "_LOCKSTEP_TEST_NODES=" + testNodes,
            "CLASSPATH=" + System.getProperty("java.class.path"),
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "--add-opens=java.base/java.util=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "-Dlockstep.home=" + home,
            RealClusterIT.class.getName(),
            String.join(",", classes));
    try (Program tests = new Program(folder, Path.of("/usr/bin/env"), arguments)) {
      return tests.ok();
    }
  }

  /** Runs these classes in parallel, as the tests of a service. */
  static void main(String[] arguments) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .configurationParameters(
                Map.of(
                    "junit.jupiter.execution.parallel.enabled", "true",
                    "junit.jupiter.execution.parallel.mode.default", "concurrent",
                    "junit.jupiter.execution.parallel.config.strategy", "fixed",
                    "junit.jupiter.execution.parallel.config.fixed.parallelism", "16"));
    for (String name : arguments[0].split(",", -1)) {
      request.selectors(DiscoverySelectors.selectClass(RealClusterIT.class.getName() + "$" + name));
    }
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, System.out.charset()));
    System.out.printf(
        "%d passed, %d skipped, %d failed%n",
        summary.getTestsSucceededCount(),
        summary.getContainersAbortedCount(),
        summary.getTotalFailureCount());
    System.exit(0);
  }

  private static void assertReaches(Lockstep client, String endpoint) {
    String key = UUID.randomUUID().toString();
    client.kv().put(key, "1");
    try (Lockstep reader = Lockstep.builder().endpoints(endpoint).build()) {
      assertTrue(reader.kv().get(key).isPresent(), "the client uses another cluster");
    }
  }

  @ExtendWith(LockstepExtension.class)
  static class Stubbed {
    @Test
    void jobStops(LockstepFaults faults) throws Exception {
      stub(faults.endpoint());
      try (Lockstep service = Lockstep.builder().timeout(Duration.ofSeconds(1)).build()) {
        faults.cutOff();
        assertThrows(LockstepException.class, () -> service.kv().put("key", "1"));
      }
      faults.reconnect();
      assertReaches(Lockstep.connect(), faults.endpoint());
    }

    /** Changes the variable as JUnit Pioneer does. */
    @SuppressWarnings("unchecked") // The field has this type.
    private static void stub(String value) throws ReflectiveOperationException {
      Field map = System.getenv().getClass().getDeclaredField("m");
      map.setAccessible(true);
      ((Map<String, String>) map.get(System.getenv())).put(VARIABLE, value);
    }
  }

  @ExtendWith(LockstepExtension.class)
  static class WithTheKit extends Base {
    private final Lockstep ofConstructor = Lockstep.connect();

    @BeforeAll
    static void awaitTheBase() throws InterruptedException {
      BASE_BEGAN.await();
    }

    @AfterAll
    static void releaseTheBase() {
      KIT_ENDED.countDown();
    }

    @RepeatedTest(2)
    void reachesTheTestNodeFromEachThread(LockstepNode node) throws Exception {
      KIT_BEGAN.countDown();
      assertReaches(ofConstructor, node.endpoint());
      assertReaches(CompletableFuture.supplyAsync(Lockstep::connect).join(), node.endpoint());
      assertReaches(ofBase, node.endpoint());
      OTHER_ENDED.await();
      POOL.submit(() -> assertReaches(Lockstep.connect(), node.endpoint())).get();
    }
  }

  /** A class with tests of its own, which a class with the kit extends. */
  static class Base {
    static final ExecutorService POOL = Executors.newSingleThreadExecutor();

    final Lockstep ofBase = Lockstep.connect();

    @Test
    void startsAPoolAndOutlastsItsSubclass() throws Exception {
      if (getClass() == Base.class) {
        POOL.submit(() -> {}).get();
        BASE_BEGAN.countDown();
        KIT_ENDED.await();
      }
    }
  }

  static class WithoutTheKit {
    private static final Lockstep EARLY = Lockstep.connect();

    private final Lockstep ofConstructor = Lockstep.connect();

    @BeforeAll
    static void awaitTheKit() throws InterruptedException {
      KIT_BEGAN.await();
    }

    @AfterAll
    static void releaseTheKit() {
      OTHER_ENDED.countDown();
    }

    @RepeatedTest(3)
    void reachesItsCluster() {
      assertReaches(EARLY, REAL);
      assertReaches(ofConstructor, REAL);
      assertReaches(Lockstep.connect(), REAL);
    }
  }

  @ExtendWith(LockstepExtension.class)
  static class Skipped {
    @BeforeAll
    static void needsTheServer() {
      assumeTrue(Files.exists(Path.of(System.getProperty("lockstep.home"), "bin", "lockstep")));
    }

    @Test
    void writes(Lockstep client, LockstepNode node) {
      assertReaches(client, node.endpoint());
    }
  }

  @ExtendWith(LockstepExtension.class)
  static class WithoutServer {
    @Test
    void clientReportsTheFailedStart() {
      String message = assertThrows(IllegalStateException.class, Lockstep::connect).getMessage();
      assertTrue(message.contains("is not a program"), message);
    }
  }

  @ExtendWith(LockstepExtension.class)
  static class Deleting {
    @Test
    void passesTheVariableToAClient() {
      try (Lockstep client = Lockstep.builder().endpoints(REAL).build()) {
        client.kv().delete("kept");
      }
    }
  }

  /** Makes the calls of Spring's extension itself, because that extension needs JUnit 6. */
  static class SharedContext {
    @SpringBootTest(classes = LockstepAutoConfiguration.class, properties = "lockstep.lock-prefix=")
    @AutoConfigureLockstep
    static class First {
      @Autowired LockstepNode node;
    }

    static class Second extends First {}

    @Test
    void nodeStaysUntilTheLastClassEnds() throws Exception {
      Method method = SharedContext.class.getDeclaredMethod("nodeStaysUntilTheLastClassEnds");
      var first = new TestContextManager(First.class);
      var second = new TestContextManager(Second.class);
      First test = new First();
      first.prepareTestInstance(test);
      first.beforeTestMethod(test, method);
      second.beforeTestClass();
      second.afterTestClass();
      assertReaches(Lockstep.connect(), test.node.endpoint());
      first.afterTestClass();
      assertReaches(Lockstep.connect(), REAL);
    }
  }
}
