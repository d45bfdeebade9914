package io.lockstep.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.Program;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An unchanged etcdctl against three nodes. */
@InGroup(Group.SERVER)
class EtcdctlIT {
  @TempDir static Path folder;
  private static Cluster cluster;
  private static Etcdctl etcdctl;

  @BeforeAll
  static void start() throws Exception {
    Program.assumeInstalled(Etcdctl.PROGRAM);
    cluster = ClientCluster.start(folder, 3);
    etcdctl = new Etcdctl(folder, cluster.endpoints());
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void keysAreWrittenListedAndDeleted() throws Exception {
    assertEquals("OK", etcdctl.run("put app/a 1"));
    etcdctl.run("put app/b 2");
    assertEquals("OK\napp/a\n1", etcdctl.run("put app/a 3 --prev-kv"));

    assertEquals("app/a\n3\napp/b\n2", etcdctl.run("get app/ --prefix"));
    assertEquals("app/b\n2", etcdctl.run("get app/ --prefix --sort-by=MODIFY --limit=1"));
    String body = cluster.send(0, "GET", "/v1/kv/app/a", "").body();
    assertTrue(body.contains("\"value\":\"3\""), body);
    assertEquals("2", etcdctl.run("del app/ --prefix"));
    assertEquals("", etcdctl.run("get app/a"));
  }

  @Test
  void transactionTakesTheBranchOfItsComparison() throws Exception {
    String create = "mod(\"txn\") = \"0\"\n\nput txn first\n\nget txn\n\n";

    assertEquals("SUCCESS\n\nOK\n", etcdctl.start("txn", create).ok());
    assertEquals("FAILURE\n\ntxn\nfirst\n", etcdctl.start("txn", create).ok());
  }

  @Test
  void valueOfEtcdsLargestSizeIsStoredAndALargerOneIsRefused() throws Exception {
    String value = "v".repeat(1536 * 1024 - 100);
    etcdctl.start("put large", value).ok();

    assertTrue(value.equals(etcdctl.run("get large --print-value-only")));
    etcdctl.start("put large", "v".repeat(1600 * 1024)).failsWith("request is too large");
  }

  @Test
  void compactionEndsReadsAndWatchesOfEarlierRevisions() throws Exception {
    long first = revision(etcdctl.json("put history 1"));
    long second = revision(etcdctl.json("put history 2"));
    assertEquals("history\n1", etcdctl.run("get history --rev=" + first));

    etcdctl.run("compaction " + second);

    String compacted = "required revision has been compacted";
    etcdctl.start("get history --rev=" + first).failsWith(compacted);
    try (Program watch = etcdctl.start("watch history --rev=" + first)) {
      watch.failsWith(compacted);
    }
  }

  @Test
  void revokedLeaseDeletesItsKey() throws Exception {
    String lease = Long.toHexString(etcdctl.json("lease grant 600").path("ID").asLong());
    etcdctl.run("put leased 1 --lease=" + lease);

    assertTrue(etcdctl.run("lease list").contains(lease));
    assertTrue(etcdctl.run("lease keep-alive --once " + lease).endsWith("TTL(600)"));
    assertTrue(etcdctl.run("lease timetolive --keys " + lease).endsWith("keys([leased])"));
    etcdctl.run("lease revoke " + lease);
    assertEquals("", etcdctl.run("get leased"));
    etcdctl.start("lease revoke " + lease).failsWith("requested lease not found");
  }

  @Test
  void membersAreListedHealthyAndEqual() throws Exception {
    String members = etcdctl.run("member list");
    for (URI endpoint : cluster.endpoints()) {
      assertTrue(members.contains(endpoint.toString()), members);
    }
    JsonNode health = etcdctl.at(0).json("endpoint health --cluster");
    assertEquals(List.of("true", "true", "true"), health.findValuesAsText("health"));
    assertEquals("", etcdctl.run("alarm list"));
    etcdctl.run("defrag");

    long revision = revision(etcdctl.json("put hashed 1"));
    for (int node = 0; node < 3; node++) {
      assertEquals("hashed\n1", etcdctl.at(node).run("get hashed"));
    }
    List<String> hashes =
        etcdctl.json("endpoint hashkv --rev=" + revision).findValuesAsText("hash");
    assertEquals(List.of(hashes.getFirst(), hashes.getFirst(), hashes.getFirst()), hashes);
  }

  @Test
  void moveLeaderMakesTheNamedMemberLead() throws Exception {
    int next = (etcdctl.leader() + 1) % 3;
    JsonNode id = etcdctl.status(next).path("header").path("member_id");

    etcdctl.run("move-leader " + id.bigIntegerValue().toString(16));

    assertEquals(next, etcdctl.leader());
  }

  @Test
  void savedSnapshotIsRestored() throws Exception {
    etcdctl.run("put saved 1");
    etcdctl.at(0).run("snapshot save snapshot.db");

    List<String> restore = List.of("restore", "snapshot.db", "--id=n1", "--data=restored");
    try (Program program = new Program(folder, Launcher.PATH, restore)) {
      String output = program.ok();
      assertTrue(output.contains("created cluster"), output);
    }
  }

  @Test
  void lockAndElectionKeepTheirHoldersAndWaitersWhenTheLeaderIsKilled() throws Exception {
    try (Program holder = etcdctl.start("lock job --ttl=60");
        Program elected = etcdctl.start("elect primary first")) {
      holder.awaitOutput("job/");
      elected.awaitOutput("first");
      try (Program waiter = etcdctl.start("lock job --ttl=60 echo acquired");
          Program candidate = etcdctl.start("elect primary second");
          Program observer = etcdctl.start("elect primary --listen")) {
        waiter.awaitWhileAlive("waiter", () -> count("job/") == 2);
        candidate.awaitWhileAlive("candidate", () -> count("primary/") == 2);
        observer.awaitOutput("first");

        etcdctl.killLeader(cluster);

        assertEquals(2, count("job/"));
        assertEquals("", waiter.output() + candidate.output());
        assertFalse(observer.output().contains("second"));
        holder.stop().ok();
        assertEquals("acquired\n", waiter.ok());
        elected.stop().ok();
        candidate.awaitOutput("second");
        observer.awaitOutput("second");
      }
    } finally {
      cluster.restartKilled();
    }
  }

  /** As with etcd, the command ends if its node has no leader, which depends on timing. */
  @InGroup(Group.ETCD)
  @Test
  void watchMissesNoEventWhenTheLeaderIsKilled() throws Exception {
    String command = "watch events/ --prefix --rev=" + revision(etcdctl.json("put events/a 1"));
    String events = "PUT\nevents/a\n1\nPUT\nevents/b\n2\nDELETE\nevents/a\n\n";
    try (Program watch = etcdctl.start(command)) {
      watch.awaitOutput("events/a");

      etcdctl.killLeader(cluster);
      etcdctl.run("put events/b 2");
      etcdctl.run("del events/a");

      Program.until("the events", () -> !watch.isAlive() || watch.output().equals(events));
      if (!watch.isAlive()) {
        watch.failsWith("etcdserver: no leader");
      }
      try (Program resumed = etcdctl.start(command)) {
        resumed.awaitOutput(events);
      }
    } finally {
      cluster.restartKilled();
    }
  }

  private static int count(String prefix) throws Exception {
    return etcdctl.json("get --prefix " + prefix).path("count").asInt();
  }

  private static long revision(JsonNode response) {
    return response.path("header").path("revision").asLong();
  }
}
