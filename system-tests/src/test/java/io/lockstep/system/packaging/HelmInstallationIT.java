package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Chart.block;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.Program;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.yaml.snakeyaml.Yaml;

/** Checks the objects that Helm and kubectl give to the API server. No member runs. */
@Isolated("the API server fills both processors")
class HelmInstallationIT extends KubernetesFixture {
  private static final String UPGRADE = block("helm upgrade").strip();
  private static final String PODS = "kubectl get pods -l app=lockstep -o " + uids();
  private static final String CLAIMS = "kubectl get pvc -l app=lockstep -o " + uids();
  private static final String SECRETS =
      "kubectl get secrets --field-selector type=Opaque -o jsonpath='{.items[*].data}'";
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void apiServerAcceptsEveryOption() throws Exception {
    useNamespace("options");
    run(
        """
        kubectl apply -f "$FIXTURES/definitions.yaml"
        kubectl wait crd --all --for=condition=established --timeout=2m
        options=(other lockstep-chart-*.tgz -f "$FIXTURES/every-option.yaml")
        helm template "${options[@]}" | kubectl create --dry-run=server --validate=strict -f -
        helm install "${options[@]}"
        kubectl create job backup --from=cronjob/other-backup
        kubectl create job restore --from=cronjob/other-restore
        """);
    awaitPods(5 + 4);

    String zones = "{.items[*].spec.affinity.nodeAffinity..values[0]}";
    assertEquals("eu-1a eu-1b 3 eu-1a eu-1b", get("pods -l app=other", zones));
    JsonNode pod = JSON.readTree(run("kubectl get pod other-n2-0 -o json"));
    assertEquals("a: {{ b }} # c", pod.at("/metadata/annotations/note").asText());
    String container = pod.at("/spec/containers/0").toString();
    for (String part : List.of("--zone=eu-1b", "--timing=wan", "DEBUG", "2G", "3Gi", ":1.0")) {
      assertTrue(container.contains(part + "\""), part + " in " + container);
    }
    String claim = "{.spec.storageClassName} {.spec.resources.requests.storage}";
    assertEquals("fast 50Gi", get("pvc data-other-n5-0", claim));
    assertEquals("cheap 100Gi", get("pvc other-backups", claim));
    assertEquals(
        "urn:lockstep:prod:node:n5 urn:lockstep:prod:user:backup urn:lockstep:prod:user:prometheus",
        get("certificates other-n5 other-backup other-prometheus", "{.items[*].spec.uris[0]}"));
    assertEquals(
        get("certificates", "{.items[*].spec.secretName}").replace(" other-prometheus-tls", ""),
        get("pods -l app!=other.users", "{.items[*].spec.volumes[*].secret.secretName}"));
    assertEquals("other-prometheus-tls", get("podmonitor other", "{..keySecret.name}"));
    String rules =
        Files.readString(Chart.RULES)
            .replaceAll(
                "absent_over_time.*", "label_replace($0, \"namespace\", \"options\", \"\", \"\")");
    assertEquals(
        JSON.valueToTree(new Yaml().load(rules)),
        JSON.readTree(get("prometheusrule other", "{.spec}")));

    String security = "{..serviceAccountName} {..runAsUser} {..fsGroup} {..readOnlyRootFilesystem}";
    for (String label : List.of("member=n1", "job-name=backup", "job-name=restore")) {
      assertEquals("locks 1000850000 2000 false", get("pods -l " + label, security));
    }
    String volume = "{..configMap.name} {..volumeMounts[-1].mountPath}";
    assertEquals("keys /etc/keys", get("pod other-n1-0", volume));
    assertEquals("rclone /etc/rclone", get("pods -l job-name=backup", volume));
    assertEquals("backups", get("serviceaccount locks", "{..annotations.role}"));
    assertEquals("LoadBalancer internal", get("service other", "{.spec.type} {..balancer}"));
    String names = get("certificate other-n1", "{.spec.dnsNames}");
    assertTrue(names.contains("\"other.options.svc.corp.example\""), names);
  }

  /** A pod that breaks the namespace's security standard gives a warning. */
  @Test
  void apiServerAcceptsTheExamplesOfLockstepRun() throws Exception {
    useNamespace("run");
    String script =
        """
        kubectl label namespace run pod-security.kubernetes.io/warn=restricted >&2
        kubectl create --dry-run=server --validate=strict --warnings-as-errors -o name \\
          -f examples/kubernetes/cron-job.yaml -f examples/kubernetes/leader.yaml
        """;
    assertEquals("cronjob.batch/report\ndeployment.apps/planner\n", run(script));
  }

  @Test
  void userOfTheReleasedExampleKeepsPodsVolumesAndSecrets() throws Exception {
    useNamespace("example");
    Files.writeString(home.resolve("values.yaml"), block("repository:"));
    run(block("certs ca").replace("NAMESPACE", "example").replace("n1 n2 n3", "n1"));
    String names = run("openssl x509 -in n1/tls.crt -noout -ext subjectAltName");
    assertTrue(names.contains("DNS:lockstep-n1-0.lockstep-peers.example.svc,"), names);
    run("kubectl apply -f \"$FIXTURES/example-0.4.0.yaml\"");
    awaitPods(3);
    String before = run(PODS) + run(CLAIMS);
    String files = "{.items[*].spec.template.spec['volumes','containers'][*]['secret','args']}";
    String filesBefore = get("statefulsets", files);

    run("kubectl apply --dry-run=server -f examples/kubernetes/lockstep.yaml");
    run(block("--take-ownership"));
    run(UPGRADE + " --set image.tag=next");

    awaitControllers();
    assertEquals(before, run(PODS) + run(CLAIMS));
    assertTrue(filesBefore.contains("lockstep-n3-tls") && filesBefore.contains("--data="));
    // The command of the container adds this option.
    assertEquals(filesBefore.replaceAll("\"--client-url=[^,]*,", ""), get("statefulsets", files));
    assertEquals("registry.example/lockstep:next", get("statefulset lockstep-n1", "{..image}"));
    certManagerDoesNotReplaceTheCertificatesUnasked();
  }

  private void certManagerDoesNotReplaceTheCertificatesUnasked() throws Exception {
    String check =
        "helm template lockstep lockstep-chart-*.tgz --dry-run=server --is-upgrade"
            + " --set certManager.enabled=true,certManager.issuer.name=ca";
    run("kubectl apply -f \"$FIXTURES/definitions.yaml\"");
    run("kubectl wait crd --all --for=condition=established --timeout=2m");
    fails(check, "set certManager.cluster=prod");
    check += ",certManager.cluster=prod";
    fails(check, "set certManager.confirmedIssuer=ca");
    run(check + ",certManager.confirmedIssuer=ca");
    run("kubectl annotate secret lockstep-n1-tls cert-manager.io/issuer-{name=ca,kind=Issuer}");
    run(check);
  }

  @Test
  void releasedChartUpgradesWithItsVolumesOwnSecretsAndSelectors() throws Exception {
    useNamespace("released");
    run(block("certs ca").replace("NAMESPACE", "released"));
    run("helm install lockstep " + Chart.released());
    awaitPods(3);
    String lasting = String.join(";", PODS, CLAIMS, SECRETS, SELECTORS);
    String before = run(lasting);

    run(UPGRADE + " --reuse-values");
    run(UPGRADE + " --reset-values");
    assertEquals("", run("kubectl get jobs,roles -o name"));
    run(
        """
        helm template lockstep lockstep-chart-*.tgz -s templates/certificates-job.yaml |
          kubectl apply -f -
        kubectl wait job --all --for=condition=complete --timeout=5m
        """);

    assertTrue(jobs.logs().contains("this job creates nothing"), jobs.logs());
    awaitControllers();
    assertEquals(before, run(lasting));
  }

  private static void awaitPods(int count) {
    Program.until(count + " pods", () -> run("kubectl get pods -o name").lines().count() == count);
  }

  /** Waits until the controller has acted on the last change of each StatefulSet. */
  private static void awaitControllers() {
    Program.until(
        "the StatefulSets are up to date",
        () ->
            get("statefulsets", "{.items[*].metadata.generation}")
                .equals(get("statefulsets", "{.items[*].status.observedGeneration}")));
  }

  private static String uids() {
    return "jsonpath='{range .items[*]}{.metadata.uid} {end}'";
  }
}
