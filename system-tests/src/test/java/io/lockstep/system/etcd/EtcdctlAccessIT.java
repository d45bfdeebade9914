package io.lockstep.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An unchanged etcdctl against three nodes with TLS. Only etcdctl creates the users and roles. */
class EtcdctlAccessIT {
  private static final String DENIED = "etcdserver: permission denied";

  @TempDir static Path folder;
  private static Cluster cluster;
  private static Etcdctl anonymous;
  private static Etcdctl member;
  private static Etcdctl app;

  @BeforeAll
  static void start() throws Exception {
    Program.assumeInstalled(Etcdctl.PROGRAM);
    cluster = ClientCluster.startClosed(folder, 3);
    Etcdctl etcdctl = new Etcdctl(folder, cluster.endpoints());
    anonymous = etcdctl.with("--cacert=" + folder.resolve("alice/ca.crt"));
    member = etcdctl.withCertificate(folder.resolve("n1"));
    app = anonymous.with("--user=app:secret");
    member.run("user add root:top-secret");
    member.run("user grant-role root root");
    member.run("auth enable");
    Etcdctl root = anonymous.with("--user=root:top-secret");
    root.run("role add app");
    root.run("role grant-permission app readwrite app/ --prefix");
    root.run("user add app:secret");
    root.run("user grant-role app app");
    root.run("user add alice --no-password");
    root.run("user grant-role alice app");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void passwordGivesOnlyThePermissionsOfTheRole() throws Exception {
    assertEquals("OK", app.run("put app/a 1"));
    app.start("put other 1").failsWith(DENIED);
    app.start("user list").failsWith(DENIED);
    try (Program watch = app.start("watch other")) {
      watch.failsWith(DENIED);
    }
  }

  @Test
  void certificateGivesOnlyThePermissionsOfTheRole() throws Exception {
    Etcdctl alice =
        new Etcdctl(folder, cluster.endpoints()).withCertificate(folder.resolve("alice"));

    assertEquals("OK", alice.run("put app/b 1"));
    alice.start("get other").failsWith(DENIED);
  }

  @Test
  void wrongOrMissingPasswordIsRefused() throws Exception {
    anonymous.with("--user=app:wrong").start("get app/a").failsWith("authentication failed");
    anonymous.start("get app/a").failsWith("etcdserver: user name is empty");
  }

  @Test
  void roleForKeysAlsoAllowsTheMemberListAndTheStatus() throws Exception {
    assertEquals(3, app.json("member list").path("members").size());
    assertEquals(3, app.json("endpoint status").size());
    assertTrue(member.run("auth status").startsWith("Authentication Status: true"));
  }

  @Test
  void loginAndLockOutliveTheLeader() throws Exception {
    try (Program holder = app.start("lock app/job --ttl=60")) {
      holder.awaitOutput("app/job/");
      String key = holder.output().strip();

      member.killLeader(cluster);

      assertEquals(key, app.run("get app/job/ --prefix --keys-only"));
      holder.stop().ok();
      assertEquals("acquired", app.run("lock app/job --ttl=60 echo acquired"));
    } finally {
      cluster.restartKilled();
    }
  }
}
