package io.lockstep.system.clients.spring;

import static io.lockstep.system.clients.spring.Nodes.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.shedlock.LockstepLockProvider;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import io.lockstep.spring.boot.LockstepMetrics;
import io.lockstep.spring.boot.LockstepProperties;
import io.lockstep.spring.boot.LockstepTokenSupplier;
import io.lockstep.spring.integration.LockstepLockRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

@ExtendWith(LockstepExtension.class)
@Timeout(300)
class StarterIT {
  private final ApplicationContextRunner withoutProperties =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LockstepAutoConfiguration.class));
  private final ApplicationContextRunner withoutEndpoints =
      withoutProperties.withPropertyValues("lockstep.lock-prefix=");
  private final LockstepNode node;
  private final ApplicationContextRunner runner;

  StarterIT(LockstepNode node) {
    this.node = node;
    this.runner =
        withoutEndpoints.withPropertyValues(
            "lockstep.endpoints=" + node.endpoint(), "lockstep.timeout=1m");
  }

  private static MeterRegistry meters(ApplicationContext context) {
    MeterRegistry meters = new SimpleMeterRegistry();
    context.getBean(LockstepMetrics.class).bindTo(meters);
    return meters;
  }

  private static List<String> beans(ApplicationContext context) {
    return List.of(context.getBeanDefinitionNames()).stream()
        .filter(name -> name.matches("lockstep\\w*"))
        .sorted()
        .toList();
  }

  @Test
  void propertiesReachTheClientAndBothAdapters() {
    runner
        .withPropertyValues(
            "lockstep.owner=web1", "lockstep.lock-prefix=shop/", "lockstep.lock-ttl=1h")
        .run(context -> {
          Duration hour = Duration.ofHours(1);
          LockstepLockRegistry registry = context.getBean(LockstepLockRegistry.class);
          assertTrue(registry.obtain("order").tryLock());
          assertTrue(
              context
                  .getBean(LockProvider.class)
                  .lock(new LockConfiguration(Instant.now(), "mail", hour, hour))
                  .isPresent());

          assertEquals(hour, registry.grant("order").ttl());
          assertEquals("web1", Nodes.lock(node, "shop/order").path("owner").asText());
          assertEquals("web1", Nodes.lock(node, "shop/mail").path("owner").asText());
          MeterRegistry meters = meters(context);
          assertEquals(1, meters.get("lockstep.client.grants.held").gauge().value());
          registry.obtain("order").unlock();
          assertEquals(0, meters.get("lockstep.client.grants.held").gauge().value());
          assertEquals(3, meters.get("lockstep.client.calls").functionTimer().count());
          Health health = context.getBean(HealthIndicator.class).health();
          assertEquals(Status.UP, health.getStatus());
          assertEquals("n1", health.getDetails().get("leader"));
        });
  }

  @ParameterizedTest
  @ValueSource(classes = {LockProvider.class, LockRegistry.class})
  void eitherAdapterStopsTheStartWithoutALockPrefix(Class<?> absent) {
    withoutProperties
        .withPropertyValues("lockstep.endpoints=" + node.endpoint())
        .withClassLoader(new FilteredClassLoader(absent.getPackageName()))
        .run(context -> {
          String failure = String.valueOf(context.getStartupFailure());
          assertTrue(failure.contains("lockstep.lock-prefix is missing"), failure);
        });
  }

  @Test
  void applicationWithOnlyTheClientNeedsNoLockPrefix() {
    withoutProperties
        .withPropertyValues("lockstep.endpoints=" + node.endpoint())
        .withClassLoader(
            new FilteredClassLoader("net.javacrumbs.shedlock", "org.springframework.integration"))
        .run(context -> assertEquals(Status.UP, health(context)));
  }

  @Test
  void emptyLockPrefixSharesTheLocksOfInstancesWithoutOne(Lockstep other) {
    Duration hour = Duration.ofHours(1);
    var job = new LockConfiguration(Instant.now(), "job-without-prefix", hour, hour);
    assertTrue(new LockstepLockProvider(other).lock(job).isPresent());

    runner.run(context -> assertTrue(context.getBean(LockProvider.class).lock(job).isEmpty()));
    runner
        .withPropertyValues("lockstep.lock-prefix=other/")
        .run(context -> assertTrue(context.getBean(LockProvider.class).lock(job).isPresent()));
  }

  @Test
  void unreachableClusterLetsTheApplicationStartAndShowsInHealthAndMeters() {
    String endpoint = Nodes.unreachable();
    withoutEndpoints
        .withPropertyValues("lockstep.endpoints[0]=" + endpoint, "lockstep.timeout=100ms")
        .run(context -> {
          Health health = context.getBean(HealthIndicator.class).health();

          assertEquals(Status.DOWN, health.getStatus());
          assertTrue(health.getDetails().toString().contains(endpoint), health::toString);
          MeterRegistry meters = meters(context);
          assertEquals(1, meters.get("lockstep.client.failed.calls").functionCounter().count());
          assertTrue(meters.get("lockstep.client.failed.attempts").functionCounter().count() >= 1);
        });
  }

  @Test
  void leaderReleasesItsLockWhenTheApplicationStops() throws Exception {
    runner
        .withPropertyValues("lockstep.lock-prefix=stop/", "lockstep.lock-ttl=1h")
        .withUserConfiguration(Election.class)
        .run(context ->
            until(
                "the leadership",
                () -> context.getBean(LockRegistryLeaderInitiator.class).getContext().isLeader()));

    assertEquals("free", Nodes.lock(node, "stop/leader").path("state").asText());
  }

  @Test
  void withoutTheFrameworksOnlyTheClientIsCreated() {
    runner
        .withClassLoader(
            new FilteredClassLoader(
                "net.javacrumbs",
                "org.springframework.integration",
                "org.springframework.boot.health",
                "io.micrometer.core"))
        .run(context -> assertEquals(List.of("lockstep"), beans(context)));
  }

  @Test
  void ownBeansReplaceAllOthers(Lockstep client) {
    withoutEndpoints
        .withBean("client", Lockstep.class, () -> client)
        .withBean("provider", LockProvider.class, () -> _ -> Optional.empty())
        .withBean("registry", LockRegistry.class, DefaultLockRegistry::new)
        .withBean("metrics", LockstepMetrics.class, () -> new LockstepMetrics(client))
        .withBean(
            "lockstepHealthIndicator", HealthIndicator.class, () -> () -> Health.unknown().build())
        .run(context -> {
          assertEquals(List.of("lockstepHealthIndicator"), beans(context));
          assertEquals(Status.UNKNOWN, context.getBean(HealthIndicator.class).health().getStatus());
        });
  }

  @Test
  void tokenMeansHttpsForAnEndpointWithoutASchemeExceptAtLoopback(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "secret");
    // The client takes the first spelling of 127.0.0.1 for another host.
    String other = "[::ffff:127.0.0.1]:" + URI.create(node.endpoint()).getPort();
    ApplicationContextRunner base =
        withoutEndpoints.withPropertyValues(
            "lockstep.endpoints=" + other + "," + URI.create(node.endpoint()).getAuthority());
    for (ApplicationContextRunner withToken :
        List.of(
            base.withPropertyValues("lockstep.auth-token=secret"),
            base.withPropertyValues("lockstep.auth-token-file=" + file),
            base.withBean(LockstepTokenSupplier.class, () -> () -> "secret"))) {
      withToken.run(context ->
          assertEquals(
              List.of("https://" + other, node.endpoint()),
              context.getBean(Lockstep.class).http().settings().endpoints()));
    }
  }

  @Test
  void clientFollowsTheTokenFileOrTheSupplierBean(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("token"), "expired");
    HttpServer server = serverThatAcceptsOnly("valid");
    ApplicationContextRunner withFile =
        runner.withPropertyValues(
            "lockstep.endpoints=127.0.0.1:" + server.getAddress().getPort(),
            "lockstep.auth-token-file=" + file);
    try {
      withFile
          .withBean(LockstepTokenSupplier.class, () -> () -> "valid")
          .run(context -> assertEquals(Status.UP, health(context)));
      withFile.run(context -> {
        assertEquals(Status.DOWN, health(context));
        Files.writeString(file, "valid");
        assertEquals(Status.UP, health(context));
      });
    } finally {
      server.stop(0);
    }
  }

  /** The node is the test's own, because permissions would disturb the other tests. */
  @Test
  void healthNeedsNoPermissionButValidCredentials() throws Exception {
    try (LockstepNode guarded = LockstepNode.start()) {
      String token = Nodes.enforceRoleOfShop(guarded);
      runner
          .withPropertyValues(
              "lockstep.endpoints=" + guarded.endpoint(), "lockstep.auth-token=" + token)
          .run(context -> {
            Health expected = Health.up().withDetail("user", "shop").build();
            assertEquals(expected, context.getBean(HealthIndicator.class).health());
            long calls = context.getBean(Lockstep.class).statistics().calls();
            assertEquals(expected, context.getBean(HealthIndicator.class).health());
            assertEquals(calls + 1, context.getBean(Lockstep.class).statistics().calls());

            Nodes.atSocket(guarded, "DELETE /v1/users/shop", "");
            assertEquals(Status.DOWN, health(context));
          });
    }
  }

  private static Status health(ApplicationContext context) {
    return context.getBean(HealthIndicator.class).health().getStatus();
  }

  /** Responds with the node's status to requests with this token, and with 401 to others. */
  private HttpServer serverThatAcceptsOnly(String token) throws IOException {
    byte[] status;
    try (InputStream in = URI.create(node.endpoint() + "/v1/cluster").toURL().openStream()) {
      status = in.readAllBytes();
    }
    HttpHandler handler =
        exchange -> {
          try (exchange) {
            String sent = exchange.getRequestHeaders().getFirst("Authorization");
            exchange.getResponseHeaders().set("Lockstep-Node", "n1");
            exchange.sendResponseHeaders(("Bearer " + token).equals(sent) ? 200 : 401, 0);
            exchange.getResponseBody().write(status);
          }
        };
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", handler);
    server.start();
    return server;
  }

  @Test
  void healthIndicatorCanBeSwitchedOff() {
    runner
        .withPropertyValues("management.health.lockstep.enabled=false")
        .run(context -> assertFalse(context.containsBean("lockstepHealthIndicator")));
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints, ''",
    "endpoints, ftp://127.0.0.1",
    "endpoints, http://ann:secret@127.0.0.1",
    "endpoint, misspelt",
    "auth-token, Bearer secret",
    "auth-token-file, /no/such/file",
    "certs, /no/such/folder",
    "timeout, 10",
    "timeout, soon",
    "lock-ttl, 25h"
  })
  void wrongSettingFailsTheStartAndNamesThePropertyButNoSecret(String property, String value) {
    runner
        .withPropertyValues("lockstep." + property + "=" + value)
        .run(context -> {
          StringBuilder messages = new StringBuilder();
          for (Throwable e = context.getStartupFailure(); e != null; e = e.getCause()) {
            messages.append(e.getMessage());
          }
          assertTrue(messages.toString().contains("lockstep." + property), messages::toString);
          assertFalse(messages.toString().contains("secret"), messages::toString);
        });
  }

  @Test
  void metadataAndPageDescribeEveryProperty() throws Exception {
    Path metadata =
        Nodes.HOME.resolve(
            "clients/spring-boot/target/classes/META-INF/spring-configuration-metadata.json");
    JsonNode properties = new ObjectMapper().readTree(metadata.toFile()).path("properties");
    String page = Files.readString(Nodes.HOME.resolve("docs/how-to/use-spring-boot.md"));

    assertEquals(LockstepProperties.class.getRecordComponents().length + 1, properties.size());
    for (JsonNode property : properties) {
      assertTrue(property.hasNonNull("description"), property::toString);
      assertTrue(page.contains("`" + property.path("name").asText()), property::toString);
    }
  }

  static final class Election {
    @Bean
    LockRegistryLeaderInitiator initiator(LockRegistry<?> locks) {
      return new LockRegistryLeaderInitiator(locks);
    }
  }
}
