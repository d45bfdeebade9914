package io.lockstep.system.clients.java;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.Api;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Request;
import io.lockstep.client.internal.Settings;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client against a node with TLS, on which alice may use only locks. */
@Timeout(120)
class ClientCredentialsIT {
  @TempDir static Path root;
  private static Cluster cluster;
  private static String token;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClientCluster.startClosed(root, 1);
    try (Api admin = new Api(settings().certificates(root.resolve("n1")).build(Map.of()))) {
      change(admin, Request.put("/v1/roles/r"), "{'permissions':[{'on':'lock','may':['write']}]}");
      change(admin, Request.put("/v1/users/alice"), "{'roles':['r']}");
      token = change(admin, Request.post("/v1/users/alice:issue"), "{}").text("token");
      change(admin, Request.post("/v1/auth"), "{'mode':'enforce'}");
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Json change(Api admin, Request request, String body) {
    request.body(Json.parse(body.replace('\'', '"'))).retry(Request.Retry.REPEATABLE);
    return admin.call(request).json();
  }

  private static Settings.Builder settings() {
    return Settings.builder()
        .endpoints(List.of(cluster.endpoints().getFirst().toString()))
        .timeout(Duration.ofMinutes(1));
  }

  private Lockstep connect(Map<String, String> environment) {
    return new Client(settings().certificates(folder).build(environment));
  }

  /** Copies files of alice as a Windows editor would save them. */
  private void copy(String... names) throws IOException {
    for (String name : names) {
      String pem = Files.readString(root.resolve("alice").resolve(name));
      Files.writeString(folder.resolve(name), "\uFEFF" + pem.replace("\n", "\r\n"));
    }
  }

  @Test
  void userWithoutPermissionForLeasesKeepsSeveralLocks() throws Exception {
    copy("ca.crt", "tls.crt", "tls.key");
    try (Lockstep client = connect(Map.of());
        Grant first = client.lock("a").ttl(Duration.ofSeconds(9)).tryAcquire().orElseThrow();
        Grant second = client.lock("b").ttl(Duration.ofSeconds(9)).tryAcquire().orElseThrow()) {
      CountDownLatch firstRenewed = new CountDownLatch(1);
      CountDownLatch secondRenewed = new CountDownLatch(1);
      first.onRenewed(firstRenewed::countDown);
      second.onRenewed(secondRenewed::countDown);
      firstRenewed.await();
      secondRenewed.await();
      assertTrue(first.isHeld() && second.isHeld());
    }
  }

  @Test
  void authorityAloneIsEnoughOnlyWithAToken() throws Exception {
    copy("ca.crt");
    try (Lockstep with = connect(Map.of("LOCKSTEP_AUTH_TOKEN", token));
        Lockstep without = connect(Map.of())) {
      with.lock("c").tryAcquire().orElseThrow().close();
      assertEquals(
          401, assertThrows(LockstepException.class, without.lock("c")::tryAcquire).status());
    }
  }

  @Test
  void partlyReplacedCertificateIsIgnoredAndTheCompleteOneIsUsed() throws Exception {
    copy("ca.crt", "tls.crt", "tls.key");
    Logger log = Logger.getLogger("io.lockstep.client");
    List<String> lines = new CopyOnWriteArrayList<>();
    log.setFilter(line -> !lines.add(line.getMessage()));
    try (Lockstep client = new Client(settings().certificates(folder).logging().build(Map.of()))) {
      Files.copy(root.resolve("n1/tls.crt"), folder.resolve("tls.crt"), REPLACE_EXISTING);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> isForbidden(client) && lines.toString().contains("is not the key of"));
      assertTrue(isForbidden(client));

      Files.copy(root.resolve("n1/tls.key"), folder.resolve("tls.key"), REPLACE_EXISTING);
      await().atMost(Duration.ofMinutes(1)).until(() -> !isForbidden(client));
    } finally {
      log.setFilter(null);
    }
  }

  /** A member may read keys, and alice may not. */
  private static boolean isForbidden(Lockstep client) {
    try {
      return client.kv().get("absent").isPresent();
    } catch (LockstepException e) {
      assertTrue(e.getMessage().contains("key:read for the name 'absent'"), e.getMessage());
      return true;
    }
  }

  @Test
  void nodeOfAnUnknownAuthorityIsRefused() {
    try (Lockstep client = new Client(settings().token(token).build(Map.of()))) {
      LockstepException error = assertThrows(LockstepException.class, client.lock("d")::tryAcquire);

      assertEquals(Outcome.NOT_APPLIED, error.outcome());
      assertTrue(error.getMessage().contains("ca.crt"), error.getMessage());
    }
  }

  @Test
  void incompleteFolderIsRefusedWithTheNameOfTheFile() throws Exception {
    assertRefused("ca.crt does not exist");
    copy("ca.crt", "tls.crt");
    assertRefused("tls.key does not exist");
    Files.copy(folder.resolve("tls.crt"), folder.resolve("tls.key"));
    assertRefused("tls.key has no PEM block");
  }

  private void assertRefused(String cause) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> connect(Map.of())).getMessage();
    assertTrue(message.contains(cause), message);
  }
}
