package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Program;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names of the chart as a dependency of another one. A new name means empty volumes. */
@Isolated("the API server fills both processors")
class HelmDependencyIT extends KubernetesFixture {
  @Test
  void dependencyOnTheReleasedChartKeepsItsName() throws Exception {
    useNamespace("dependency");
    jobs.leavePending(pod -> true);
    run(Chart.parent(Chart.released()) + "helm install shop shop");
    String before = run(SELECTORS);
    run(Chart.parent("lockstep-chart-*.tgz") + "helm upgrade shop shop");
    assertTrue(run("helm template shop shop").contains("name: shop-n1\n"));
    String enable = "helm upgrade shop shop --set lockstep.enabled=true";
    fails(enable, "set fullnameOverride=shop");
    run(enable + ",lockstep.fullnameOverride=shop");
    assertEquals(before, run(SELECTORS));
    fails("RELEASE=shop WAIT_SECONDS=1 " + RESTART, "Gave up after 1 s");
  }

  /** The value {@code enabled} changes the names of a dependency, and so its volumes. */
  @ParameterizedTest
  @CsvSource({
    "added, members=1, enabled=true, shop",
    "removed, enabled=true, members=1, shop-lockstep"
  })
  void renderedDependencyStartsNoSecondClusterUnderAnotherName(
      String namespace, String before, String after, String name) throws Exception {
    useNamespace(namespace);
    jobs.leavePending(pod -> true);
    run(Chart.parent("lockstep-chart-*.tgz"));
    String apply =
        "helm template shop shop --set lockstep.members=1,lockstep.%s | kubectl apply -f -";
    run(apply.formatted(before) + "; kubectl delete job --all");
    run("kubectl wait pvc data-" + name + "-n1-0 --for=create --timeout=2m");
    jobs.leavePending(pod -> pod.contains(name + ".certificates"));

    run(apply.formatted(after));

    String phases = "{.items[*].status.phase}";
    Program.until(
        "the end of the job", () -> get("pods", phases).matches(".*(Failed|Succeeded).*"));
    assertEquals("", run("kubectl get secrets -o name"), "members start only with certificates");
    assertTrue(jobs.logs().contains("set fullnameOverride=" + name + "."), jobs.logs());
  }

  @ParameterizedTest
  @CsvSource({
    "issued-added, members=1, shop, enabled=true, shop-lockstep",
    "issued-removed, enabled=true, shop-lockstep, members=1, shop"
  })
  void renderedDependencyWithCertManagerStartsNoSecondClusterUnderAnotherName(
      String namespace, String before, String name, String after, String newName) throws Exception {
    useNamespace(namespace);
    run("kubectl apply -f \"$FIXTURES/definitions.yaml\"");
    run("kubectl wait crd --all --for=condition=established --timeout=2m");
    String apply =
        "helm template %s shop --set lockstep.members=1,lockstep.%s"
            + ",lockstep.certManager.enabled=true,lockstep.certManager.issuer.name=ca"
            + " | kubectl apply -f -";
    run(Chart.parent(Chart.released()) + apply.formatted("shop", before));
    run("kubectl wait pvc data-" + name + "-n1-0 --for=create --timeout=2m");
    Instant created =
        Instant.parse(get("pvc data-" + name + "-n1-0", "{.metadata.creationTimestamp}"));
    Program.until("a later timestamp", () -> Instant.now().isAfter(created.plusSeconds(1)));

    run(Chart.parent("lockstep-chart-*.tgz") + apply.formatted("shop", after));

    assertFalse(hasItsSecrets(newName), "the renamed member waits for the job");
    String job = "job -l app=" + newName + ".certificates";
    run("kubectl wait " + job + " --for=jsonpath={.status.failed} --timeout=2m");
    assertFalse(hasItsSecrets(newName), "the job withholds a secret");
    assertTrue(jobs.logs().contains("set fullnameOverride=" + name + "."), jobs.logs());

    String repeat =
        "kubectl delete job --all; "
            + apply
            + "; kubectl wait job --all --for=condition=complete --timeout=2m";
    run(repeat.formatted("shop", before));
    assertTrue(hasItsSecrets(name), "the first name still works");

    String running = " --subresource=status -p '{\"status\":{\"phase\":\"Running\"}}'";
    run("kubectl patch pod " + newName + "-n1-0" + running);
    run(repeat.formatted("shop", after));
    assertTrue(hasItsSecrets(newName), "a cluster that runs beside an older volume goes on");

    run(repeat.formatted("fresh", before));
    assertTrue(hasItsSecrets(name.replace("shop", "fresh")), "a new installation starts");
  }

  /** Whether each secret of n1 exists, or would come from cert-manager. */
  private static boolean hasItsSecrets(String name) throws Exception {
    String present =
        get("secrets", "{.items[*].metadata.name}") + " " + get("certificates", "{..secretName}");
    String needed = get("statefulset " + name + "-n1", "{..secretName}");
    return List.of(present.split(" ")).containsAll(List.of(needed.split(" ")));
  }
}
