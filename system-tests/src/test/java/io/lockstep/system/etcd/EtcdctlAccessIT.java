package io.lockstep.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An unchanged etcdctl against three nodes with TLS. A new cluster needs no {@code auth enable}.
 */
class EtcdctlAccessIT {
  private static final String DENIED = "etcdserver: permission denied";

  @TempDir static Path folder;
  private static Cluster cluster;
  private static Etcdctl anonymous;
  private static Etcdctl member;
  private static Etcdctl web;

  @BeforeAll
  static void start() throws Exception {
    Program.assumeInstalled(Etcdctl.PROGRAM);
    cluster = ClientCluster.startClosed(folder, 3);
    Etcdctl etcdctl = new Etcdctl(folder, cluster.endpoints());
    anonymous = etcdctl.with("--cacert=" + folder.resolve("alice/ca.crt"));
    member = etcdctl.withCertificate(folder.resolve("n1"));
    web = anonymous.with("--user=web:secret");
    member.run("user add root:top-secret");
    member.run("user grant-role root root");
    Etcdctl root = anonymous.with("--user=root:top-secret");
    root.run("role add web");
    root.run("role grant-permission web readwrite web/ --prefix");
    root.run("user add web:secret");
    root.run("user grant-role web web");
    ManualRoles.create("use-etcdctl.md", folder, folder.resolve("nodes/n1"));
    ProcessCertificates.issueToUser(folder.resolve("app"), "app");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void passwordGivesOnlyThePermissionsOfTheRole() throws Exception {
    assertEquals("OK", web.run("put web/a 1"));
    web.start("put other 1").failsWith(DENIED);
    web.start("user list").failsWith(DENIED);
    try (Program watch = web.start("watch other")) {
      watch.failsWith(DENIED);
    }
  }

  @Test
  void certificateGivesOnlyThePermissionsOfThePagesRole() throws Exception {
    Etcdctl app = new Etcdctl(folder, cluster.endpoints()).withCertificate(folder.resolve("app"));
    String lease = app.run("lease grant 600").split(" ", -1)[1];

    assertEquals("OK", app.run("put app/owner me --lease=" + lease));
    assertTrue(app.run("lease timetolive --keys " + lease).contains("app/owner"));
    assertEquals("acquired", app.run("lock app/job --ttl=60 echo acquired"));
    app.start("get other").failsWith(DENIED);
    app.start("member list").failsWith(DENIED);
  }

  @Test
  void wrongOrMissingPasswordIsRefused() throws Exception {
    anonymous.with("--user=web:wrong").start("get web/a").failsWith("authentication failed");
    anonymous.start("get web/a").failsWith("etcdserver: user name is empty");
  }

  @Test
  void roleForKeysAlsoAllowsTheMemberListAndTheStatus() throws Exception {
    assertEquals(3, web.json("member list").path("members").size());
    assertEquals(3, web.json("endpoint status").size());
    assertTrue(member.run("auth status").startsWith("Authentication Status: true"));
  }

  @Test
  void loginAndLockOutliveTheLeader() throws Exception {
    try (Program holder = web.start("lock web/job --ttl=60")) {
      holder.awaitOutput("web/job/");
      String key = holder.output().strip();

      member.killLeader(cluster);

      assertEquals(key, web.run("get web/job/ --prefix --keys-only"));
      holder.stop().ok();
      assertEquals("acquired", web.run("lock web/job --ttl=60 echo acquired"));
    } finally {
      cluster.restartKilled();
    }
  }
}
