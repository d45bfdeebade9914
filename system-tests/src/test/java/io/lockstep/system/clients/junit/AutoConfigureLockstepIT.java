package io.lockstep.system.clients.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.AutoConfigureLockstep;
import io.lockstep.junit.EmptyLockstep;
import io.lockstep.junit.LockstepFaults;
import io.lockstep.junit.LockstepNode;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import io.lockstep.system.harness.Program;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContextManager;

/** Makes the calls of Spring's extension itself, because that extension needs JUnit 6. */
class AutoConfigureLockstepIT {
  @SpringBootTest(
      classes = LockstepAutoConfiguration.class,
      properties = {
        "lockstep.endpoints=https://127.0.0.1:1",
        "lockstep.certs=missing",
        "lockstep.lock-prefix=shop/"
      })
  @AutoConfigureLockstep
  @EmptyLockstep
  @DirtiesContext
  static class Shop {
    @Autowired Lockstep client;
    @Autowired LockstepNode node;
    @Autowired LockstepFaults faults;

    @Value("${lockstep-test.zookeeper}")
    String zooKeeper;
  }

  /** Makes the calls of Spring's runners for JUnit 4 and TestNG. */
  static final class OtherRunner {
    public static void main(String[] arguments) throws Exception {
      var spring = new TestContextManager(Shop.class);
      Shop shop = new Shop();
      spring.beforeTestClass();
      spring.prepareTestInstance(shop);
      spring.beforeTestMethod(shop, Object.class.getMethod("toString"));
      shop.client.kv().put("greeting", "from the test node");
      try (Lockstep own = Lockstep.builder().build()) {
        System.out.println(own.kv().get("greeting").orElseThrow().text());
      }
      spring.afterTestClass();
    }
  }

  @Test
  void annotationWorksWithoutJunit5(@TempDir Path folder) throws Exception {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(":", -1))
            .filter(entry -> !entry.contains("/org/junit/"))
            .collect(Collectors.joining(":"));
    assertFalse(classPath.contains("junit-platform"), classPath);
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    String home = "-Dlockstep.home=" + System.getProperty("lockstep.home");
    List<String> arguments = List.of(home, "-cp", classPath, OtherRunner.class.getName());

    try (Program runner = new Program(folder, java, arguments)) {
      assertTrue(runner.ok().contains("from the test node"), runner.log());
    }
  }

  @Test
  void faultsReachTheClientOfTheApplicationAndEndWithTheTest(TestInfo test) throws Exception {
    var spring = new TestContextManager(Shop.class);
    Shop shop = new Shop();
    spring.prepareTestInstance(shop);
    try {
      assertEquals(shop.faults.zooKeeperConnectString(), shop.zooKeeper);
      Grant grant = shop.client.lock("job").ttl(Duration.ofSeconds(2)).acquire(Program.BOUND);
      shop.faults.cutOff();
      Program.until("doubt", () -> !grant.isHeld());
      shop.faults.rivalHolds("job");
      try (Lockstep other = shop.node.connect()) {
        assertEquals(1, other.lock("shop/job").status().holders().size());
      }

      spring.afterTestExecution(shop, test.getTestMethod().orElseThrow(), null);

      shop.client.lock("job").tryAcquire().orElseThrow().close();
      for (int i = 0; i < 2; i++) {
        spring.beforeTestMethod(shop, test.getTestMethod().orElseThrow());
        assertTrue(shop.client.once("job", "p").run(_ -> {}));
      }
    } finally {
      spring.afterTestClass();
    }
    assertThrows(UncheckedIOException.class, shop.node::log, "the node ends with its context");
  }
}
