package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Chart.block;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Upgrades installations that are broken, small, or of the last release. */
@InGroup(Group.KUBERNETES)
@Isolated("Kubernetes and the members fill both processors")
class KubernetesUpgradeIT extends KubeletFixture {
  @Test
  void waitFailsWithoutAnImageAndTheJobRepairsTheInstallation() throws Exception {
    useNamespace("missing");
    String trial = " --wait --set members=1,image.pullPolicy=Never";
    String missing = trial + ",image.tag=missing --timeout 10s";
    fails(INSTALL + missing, "lockstep-first-start");
    // A pipeline repeats its command, which is now an upgrade.
    fails(UPGRADE + missing, "lockstep-first-start");

    run(UPGRADE + trial + ",restartAfterUpgrade=true --timeout 10m");

    assertUpToDate();
    awaitVoters(1);
    assertEquals("", run("kubectl get deployments -o name"));
  }

  @Test
  void releasedChartUpgradesWithItsVolumesAndCertificates() throws Exception {
    useNamespace("released");
    installReleasedChart();
    connectClient();
    run("lockstep kv put color blue");
    String cluster = awaitVoters(3);
    String before = claims() + run(SECRETS);
    List<String> oldPods = pods();

    run(UPGRADE + " --reuse-values --wait");
    run(UPGRADE + " --reset-values");
    assertEquals(oldPods, pods());
    run(UPGRADE + " --set restartAfterUpgrade=true --timeout 10m");

    assertTrue(Collections.disjoint(oldPods, pods()));
    assertUpToDate();
    assertEquals(before, claims() + run(SECRETS));
    assertEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n2"));
    assertContains(run("lockstep auth status"), "Mode  off");
  }

  @Test
  void unchangedUpgradeKeepsTheJobsAndUninstallAfterAFailedUpgradeLeavesNone() throws Exception {
    useNamespace("jobs");
    String values = " --set members=1,backup.enabled=true";
    String jobs = "kubectl get jobs -o jsonpath='{.items[*].metadata.uid}'";
    run(INSTALL + values + "; kubectl wait job --all --for=condition=complete --timeout=5m");
    String installed = run(jobs);
    run(UPGRADE + values);
    String manifest = run("helm get manifest lockstep");

    run(UPGRADE + values);

    assertEquals(manifest, run("helm get manifest lockstep"));
    run(UPGRADE + values + ",jobResources.requests.cpu=10m");
    assertEquals(installed, run(jobs));
    // Kubernetes refuses the change of a StatefulSet's volume, so Helm deletes nothing.
    fails(UPGRADE + values + ",image.tag=missing,storage.size=77Gi", "Forbidden");
    run("helm uninstall lockstep");
    String left = "kubectl get jobs,serviceaccounts,roles,rolebindings -o name";
    until("the objects are gone", () -> run(left).equals("serviceaccount/default\n"));
  }

  @Test
  void ownCertificateWithoutTheNamespaceStillServes() throws Exception {
    useNamespace("own");
    run(block("certs ca").replaceFirst("\\{,\\.NAMESPACE.*", "").replace("n1 n2 n3", "n1"));
    run(INSTALL + " --set members=1; " + AWAIT_READY);
    awaitAdvertised("lockstep-n1-0.lockstep-peers");
  }

  /** The pods run the present program, so an option gives the cluster the release's mode. */
  private static void installReleasedChart() throws Exception {
    String options = " --set 'extraArgs={--initial-auth-mode=off}',image.tag=" + VERSION;
    run("helm install lockstep " + Chart.released() + options + "; " + AWAIT_READY);
  }

  @Test
  void renderedTrialGrowsToThreeMembersAndTheScriptRepairsThemWhenAllCrash() throws Exception {
    useNamespace("trial");
    renderAndApply(" --set members=1");
    run(AWAIT_READY);
    connectClient();
    run(ADMINISTRATOR + "; lockstep kv put color blue");
    String cluster = awaitVoters(1);
    String secrets = get("secrets lockstep-chart-ca lockstep-n1-tls", "{.items[*].data}");

    renderAndApply("");
    assertEquals(cluster, awaitVoters(3));
    assertEquals(secrets, get("secrets lockstep-chart-ca lockstep-n1-tls", "{.items[*].data}"));

    renderAndApply(MISTYPED_OPTION);
    run("kubectl delete pod -l app=lockstep");
    String restarts = "{.items[*].status.containerStatuses[0].restartCount}";
    until("crashes", () -> get("pods -l app=lockstep", restarts).matches("[1-9] [1-9] [1-9]"));
    renderAndApply("");
    String output = run(RESTART);

    assertFalse(output.contains("deleted"), "the budget refuses no eviction: " + output);
    assertEquals("blue", colorAt("n3"));
  }

  /** Installs or upgrades as the tools do that only render a chart. */
  private static void renderAndApply(String options) throws Exception {
    run("helm template lockstep lockstep-chart-*.tgz" + options + " | kubectl apply -f -");
    run("kubectl wait job --all --for=condition=complete --timeout=5m");
  }
}
