package io.lockstep.system.etcd;

import static io.lockstep.system.etcd.ControlPlane.CORE;
import static io.lockstep.system.etcd.ControlPlane.version;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.system.harness.EtcdServer;
import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.ManualRoles;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A Kubernetes control plane moves from etcd to three nodes with {@code lockstep import-etcd}. */
@Timeout(600)
@Isolated("the API server fills both processors")
class KubernetesImportIT {
  private static final Path ETCD = Program.ETCD.resolve("etcd");
  private static final List<String> COLLECTIONS =
      List.of(
          CORE + "configmaps",
          CORE + "pods",
          CORE + "events?fieldSelector=metadata.name%3Dleased",
          ControlPlane.DEPLOYMENTS,
          "/api/v1/namespaces",
          "/api/v1/services",
          "/apis/rbac.authorization.k8s.io/v1/clusterroles");

  @TempDir Path folder;

  @Test
  void controlPlaneContinuesWithAllObjectsAndHigherVersions() throws Exception {
    ControlPlane.assumeInstalled();
    Program.assumeInstalled(ETCD);
    try (Cluster cluster = ClientCluster.startClosed(folder, 3);
        EtcdServer etcd = new EtcdServer(ETCD, folder);
        ControlPlane kubernetes = new ControlPlane(folder)) {
      URI source = URI.create(etcd.url());
      kubernetes.start(List.of(source));
      kubernetes.deploy("web", 2);
      kubernetes.createEvent("leased");
      kubernetes.createConfigMap("large", "v".repeat(1 << 20));
      kubernetes.createConfigMap("deleted", "1");
      Map<String, JsonNode> objects;
      long lastVersion;
      try (Program importing = startImport(source, cluster)) {
        importing.awaitWhileAlive("copy", () -> importing.log().contains("following"));
        kubernetes.call("DELETE", CORE + "configmaps/deleted", "");
        lastVersion = version(kubernetes.createConfigMap("late", "1"));
        kubernetes.scale("web", 3);
        objects = objects(kubernetes);

        kubernetes.kill();
        importing.stop().ok();
      }
      Etcdctl target =
          new Etcdctl(folder, cluster.endpoints()).withCertificate(folder.resolve("n1"));
      String keys = "get / --prefix --keys-only";
      assertEquals(new Etcdctl(folder, List.of(source)).run(keys), target.run(keys));
      etcd.stop();

      ManualRoles.create("replace-etcd-in-kubernetes.md", folder, folder.resolve("nodes/n1"));
      ProcessCertificates.issueToUser(folder.resolve("kube-apiserver"), "kube-apiserver");
      kubernetes.start(
          cluster.endpoints(),
          "--etcd-cafile=kube-apiserver/ca.crt",
          "--etcd-certfile=kube-apiserver/tls.crt",
          "--etcd-keyfile=kube-apiserver/tls.key");

      assertTrue(objects.equals(objects(kubernetes)), "the objects have changed");
      assertTrue(version(kubernetes.get(CORE + "configmaps/large")) > lastVersion);
      String event = "/registry/events/default/leased";
      assertTrue(target.json("get " + event).at("/kvs/0").has("lease"));
      kubernetes.scale("web", 5);
      kubernetes.assertRunning();
    }
  }

  /** The objects by their uid, without the fields that controllers or the import change. */
  private static Map<String, JsonNode> objects(ControlPlane kubernetes) throws Exception {
    Map<String, JsonNode> objects = new HashMap<>();
    for (String collection : COLLECTIONS) {
      JsonNode items = kubernetes.get(collection).path("items");
      assertFalse(items.isEmpty(), collection);
      for (JsonNode item : items) {
        String uid = item.at("/metadata/uid").asText();
        objects.put(uid, ((ObjectNode) item).remove(List.of("metadata", "status")));
      }
    }
    return objects;
  }

  private Program startImport(URI source, Cluster cluster) throws IOException {
    String endpoints = "--endpoints=" + Etcdctl.commaSeparated(cluster.endpoints());
    return new Program(
        folder, Launcher.PATH, List.of("import-etcd", source.toString(), "--certs=n1", endpoints));
  }
}
