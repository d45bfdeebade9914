package io.lockstep.system.etcd;

import static io.lockstep.system.etcd.ControlPlane.CORE;
import static io.lockstep.system.etcd.ControlPlane.version;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.conformance.Cluster;
import io.lockstep.ops.metrics.Scrape;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** An unchanged Kubernetes control plane on three nodes with TLS, with the role of its page. */
@Timeout(300)
@Isolated("the API server fills both processors")
class KubernetesIT {
  private static final String MAPS = CORE + "configmaps";
  private static final String WATCH = MAPS + "?watch=true&fieldSelector=metadata.name%3Dwatched";

  @TempDir static Path folder;
  private static Cluster cluster;
  private static Etcdctl etcdctl;
  private static ControlPlane kubernetes;

  @BeforeAll
  static void start() throws Exception {
    ControlPlane.assumeInstalled();
    Program.assumeInstalled(Etcdctl.PROGRAM);
    kubernetes = new ControlPlane(folder);
    cluster = ClientCluster.startClosed(folder, 3);
    etcdctl = new Etcdctl(folder, cluster.endpoints()).withCertificate(folder.resolve("n1"));
    ManualRoles.create("replace-etcd-in-kubernetes.md", folder, folder.resolve("nodes/n1"));
    ProcessCertificates.issueToUser(folder.resolve("kube-apiserver"), "kube-apiserver");
    kubernetes.start(
        cluster.endpoints(),
        "--etcd-cafile=kube-apiserver/ca.crt",
        "--etcd-certfile=kube-apiserver/tls.crt",
        "--etcd-keyfile=kube-apiserver/tls.key",
        "--etcd-compaction-interval=3s",
        "--event-ttl=5s");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      kubernetes.close();
      cluster.close();
    }
  }

  @Test
  void controllersAndWatchesContinueWhenTheLeaderIsKilled() throws Exception {
    kubernetes.deploy("web", 3);
    kubernetes.createConfigMap("watched", "before");
    try (Stream<String> watch = kubernetes.watch(WATCH)) {
      Iterator<String> events = watch.iterator();
      assertEquals("before", value(events.next()));

      etcdctl.killLeader(cluster);
      Program.until("a ready API server", kubernetes::isReady);
      kubernetes.call("PATCH", MAPS + "/watched", "{'data':{'value':'after'}}");

      assertEquals("after", nextValue(events));
      kubernetes.scale("web", 5);
      kubernetes.call("DELETE", ControlPlane.DEPLOYMENTS + "/web", "");
      kubernetes.awaitPods("web", 0);
      kubernetes.assertRunning();
    } finally {
      cluster.restartKilled();
    }
  }

  @Test
  void updateOfAnOldVersionConflicts() throws Exception {
    long created = version(kubernetes.createConfigMap("contended", "1"));
    String patch = "{'metadata':{'resourceVersion':'" + created + "'},'data':{'value':'%d'}}";

    assertEquals(
        200, kubernetes.send("PATCH", MAPS + "/contended", patch.formatted(2)).statusCode());
    assertEquals(
        409, kubernetes.send("PATCH", MAPS + "/contended", patch.formatted(3)).statusCode());
  }

  @Test
  void largestConfigMapIsStoredUpdatedAndDeleted() throws Exception {
    String value = "v".repeat(1 << 20);
    kubernetes.createConfigMap("large", value);
    kubernetes.call("PATCH", MAPS + "/large", "{'metadata':{'labels':{'size':'large'}}}");

    JsonNode listed = kubernetes.get(MAPS + "?labelSelector=size").path("items").path(0);
    assertTrue(value.equals(listed.path("data").path("value").asText()));
    kubernetes.call("DELETE", MAPS + "/large", "");
  }

  /** The cache of secrets has no event of its own, so it needs the answer to a progress request. */
  @Test
  void consistentListHasTheRevisionOfAWriteToAnotherResource() throws Exception {
    long written = version(kubernetes.createConfigMap("other", "1"));

    assertTrue(version(kubernetes.get(CORE + "secrets")) >= written);
    String fromCache =
        "apiserver_watch_cache_consistent_read_total"
            + "{fallback=\"false\",group=\"\",resource=\"secrets\",success=\"true\"}";
    Program.until(
        "a list from the cache",
        () -> {
          kubernetes.get(CORE + "secrets");
          HttpResponse<String> page = kubernetes.send("GET", "/metrics", "");
          return Scrape.of("kube-apiserver", page.statusCode(), page.body()).has(fromCache);
        });
  }

  @Test
  void eventExpiresAndOldVersionIsCompacted() throws Exception {
    long old = version(kubernetes.createConfigMap("old", "1"));
    kubernetes.createEvent("brief");

    Program.until("the expiry", () -> status(CORE + "events/brief") == 404);
    String list = CORE + "events?resourceVersionMatch=Exact&resourceVersion=" + old;
    Program.until("the compaction", () -> status(list) == 410);
  }

  private static int status(String path) throws Exception {
    return kubernetes.send("GET", path, "").statusCode();
  }

  /** The API server ends its watches after a slow election. A client then opens a new one. */
  private static String nextValue(Iterator<String> events) throws Exception {
    if (events.hasNext()) {
      return value(events.next());
    }
    try (Stream<String> watch = kubernetes.watch(WATCH)) {
      return value(watch.findFirst().orElseThrow());
    }
  }

  private static String value(String event) throws Exception {
    JsonNode value = new ObjectMapper().readTree(event).at("/object/data/value");
    assertTrue(value.isTextual(), event);
    return value.asText();
  }
}
