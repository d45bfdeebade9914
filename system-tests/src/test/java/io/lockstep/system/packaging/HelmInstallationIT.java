package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Chart.block;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.yaml.snakeyaml.Yaml;

/** Follows docs/how-to/run-on-kubernetes.md. */
@Isolated("the API server and the members fill both processors")
class HelmInstallationIT extends KubernetesFixture {
  private static final String UPGRADE = block("helm upgrade").strip();
  private static final String ADMINISTRATOR = block("--roles root").strip();
  private static final String PODS = "kubectl get pods -l app=lockstep -o " + uids();
  private static final String CLAIMS = "kubectl get pvc -l app=lockstep -o " + uids();
  private static final String SECRETS =
      "kubectl get secrets --field-selector type=Opaque -o jsonpath='{.items[*].data}'";
  private static final String AWAIT_READY =
      "kubectl wait statefulset -l app=lockstep --for=jsonpath={.status.readyReplicas}=1"
          + " --timeout=5m";
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void apiServerAcceptsEveryOption() throws Exception {
    useNamespace("options");
    pods.leavePending(pod -> true);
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
    awaitPods(5 + 3);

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
    pods.leavePending(pod -> true);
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
  void releasedChartUpgradesWithItsVolumesSecretsAndSelectors() throws Exception {
    useNamespace("released");
    run(block("certs ca").replaceFirst("\\{,\\.NAMESPACE.*", "") + "lockstep certs user client");
    installReleasedChart();
    run("lockstep kv put color blue");
    restartAfterAllMembersCrash();
    String lasting = String.join(";", CLAIMS, SECRETS, SELECTORS);
    String before = run(lasting);
    String oldPods = run(PODS);

    run(UPGRADE + " --reuse-values");
    run(UPGRADE + " --reset-values");
    assertEquals("", run("kubectl get jobs,roles -o name"));
    renderAndApply("-s templates/certificates-job.yaml");
    assertTrue(pods.logs().contains("this job creates nothing"), pods.logs());
    assertEquals(oldPods, run(PODS));

    String restart = UPGRADE + " --set restartAfterUpgrade=true";
    run(restart);
    awaitControllers();
    assertEquals("1 1 1", get("statefulsets", "{.items[*].status.updatedReplicas}"));
    String newPods = run(PODS);
    run(restart);
    assertEquals(newPods, run(PODS));
    assertEquals(before, run(lasting));
    assertEquals("blue", colorAt("n2"));
    awaitAdvertised("lockstep-n1-0.lockstep-peers");
  }

  @Test
  void releasedChartUpgradesWithTheCertificatesThatItCreated() throws Exception {
    useNamespace("created");
    installReleasedChart();
    run(block("mkdir -m 700") + "lockstep kv put color blue");
    String cluster = awaitVoters(3);
    String lasting = String.join(";", CLAIMS, SECRETS, SELECTORS);
    String before = run(lasting);
    String oldPods = run(PODS);

    run(UPGRADE + " --reuse-values");
    run(UPGRADE + " --reset-values");
    awaitControllers();
    assertEquals(oldPods, run(PODS));

    run(UPGRADE + " --set restartAfterUpgrade=true");
    awaitControllers();
    assertNotEquals(oldPods, run(PODS));
    assertEquals("1 1 1", get("statefulsets", "{.items[*].status.updatedReplicas}"));
    assertEquals(before, run(lasting));
    assertEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n2"));

    assertTrue(run("lockstep auth status").contains("Mode  off"));
    run(UPGRADE + " --set backup.enabled=true");
    run(block("create job first-backup"));
  }

  @Test
  void newClusterGetsTheUsersOfTheChartAndADeletedOneStaysDeleted() throws Exception {
    useNamespace("users");
    String values = " --set members=1,backup.enabled=true,prometheus.monitor=true";
    run("kubectl apply -f \"$FIXTURES/definitions.yaml\"");
    run("kubectl wait crd --all --for=condition=established --timeout=2m");
    run("helm install lockstep lockstep-chart-*.tgz" + values + "; " + AWAIT_READY);

    run(block("create job first-backup"));
    run(block("mkdir -m 700").replace("lockstep-client-tls", "lockstep-prometheus-tls"));
    assertTrue(curl("n1", "lockstep", "/metrics").contains("lockstep_raft_term"));
    fails("lockstep kv get color", "forbidden");

    run(pods.exec(ADMINISTRATOR.replace("put client --roles root", "delete prometheus")));
    run(UPGRADE + values);
    run("kubectl wait job -l app=lockstep.users --for=condition=complete --timeout=5m");
    assertTrue(pods.logs().contains("the role prometheus exists"), pods.logs());
    fails("lockstep status", "lacks the permission cluster:read");
  }

  /** The pods run the present program, so an option gives the cluster the release's mode. */
  private static void installReleasedChart() throws Exception {
    String mode = " --set 'extraArgs={--initial-auth-mode=off}'";
    run("helm install lockstep " + Chart.released() + mode + "; " + AWAIT_READY);
  }

  /** Returns the output of the script. */
  private static String restartAfterAllMembersCrash() throws Exception {
    List.of("n1", "n2", "n3").forEach(member -> pods.kill("lockstep-" + member + "-0"));
    run("kubectl wait pdb lockstep --for=jsonpath={.status.currentHealthy}=0 --timeout=2m");
    String output = run(RESTART);
    assertEquals("blue", colorAt("n1"));
    return output;
  }

  @Test
  void renderedTrialKeepsItsCertificatesAndGrowsToThreeMembers() throws Exception {
    useNamespace("trial");
    renderAndApply("--set members=1");
    run(pods.exec(ADMINISTRATOR));
    run(block("mkdir -m 700") + "lockstep kv put color blue");
    String cluster = awaitVoters(1);
    String secrets = run(SECRETS);
    renderAndApply("--set members=1,image.tag=next");
    assertEquals(secrets, run(SECRETS));
    run(RESTART);

    renderAndApply("");
    assertEquals(cluster, awaitVoters(3));
    assertTrue(run(SECRETS).startsWith(secrets));
    String output = restartAfterAllMembersCrash();
    assertFalse(output.contains("deleted"), "the budget refuses no eviction: " + output);
  }

  /** Installs or upgrades as the tools do that only render a chart. */
  private static void renderAndApply(String options) throws Exception {
    run("helm template lockstep lockstep-chart-*.tgz " + options + " | kubectl apply -f -");
    run("kubectl wait job --all --for=condition=complete --timeout=5m");
    run(AWAIT_READY);
  }

  /** One test, because each step needs the running cluster that the step before leaves. */
  @Test
  void membersKeepTheirDataThroughTheStepsOfThePage() throws Exception {
    useNamespace("default");
    installWithoutValues();
    run("lockstep kv put color blue");
    String first = awaitVoters(3);

    replaceLostVolume();
    assertEquals(first, awaitVoters(3));
    refuseToRecoverARunningCluster();
    recoverFromLostMajority();
    String recovered = awaitVoters(3);
    assertNotEquals(first, recovered);
    backUpAndRestore();
    String restored = awaitVoters(3);
    assertNotEquals(recovered, restored);
    addAndRemoveMembers();
    assertEquals(restored, awaitVoters(4));
  }

  private void installWithoutValues() throws Exception {
    List<String> commands = block("lock first").lines().toList();
    String notes = run(commands.get(0)).replace(" -n default", "");
    assertTrue(notes.contains(commands.get(1)) && notes.contains(commands.get(2)), notes);
    run(commands.get(1));
    assertEquals("locked\n", run(pods.exec(commands.get(2))));
    run(block("mkdir -m 700"));
    fails("lockstep kv put color blue", "forbidden");
    assertTrue(notes.contains(ADMINISTRATOR), notes);
    run(pods.exec(ADMINISTRATOR));
    awaitAdvertised("lockstep-n1-0.lockstep-peers.default.svc");
    curl("n1", "lockstep.default.svc.cluster.local", "/readyz");
  }

  /** Also checks that the certificate of n1 is valid for this host. */
  private static void awaitAdvertised(String host) {
    String url = "\"https://" + host + ":" + pods.clientPort() + "\"";
    Program.until(url, () -> curl("n1", host, "/v1/cluster").contains(url));
  }

  private void replaceLostVolume() throws Exception {
    Path lost = pods.volume("data-lockstep-n2-0");
    pods.kill("lockstep-n2-0");
    run(block("member remove n2"));
    assertNotEquals(lost, pods.volume("data-lockstep-n2-0"));
    assertEquals("blue", colorAt("n2"));
  }

  private void refuseToRecoverARunningCluster() throws Exception {
    String before = run(PODS) + run(CLAIMS);
    fails("examples/kubernetes/recover.sh recover-n2 <<< yes", "the cluster has a majority");
    fails("examples/kubernetes/recover.sh restore-file <<< no", "Nothing has changed");
    run("kubectl create job early --from=cronjob/lockstep-recover-n1");
    run("kubectl wait job early --for=condition=failed --timeout=2m");
    assertTrue(pods.logs().contains("Members still have pods"), pods.logs());
    run("kubectl delete job early");
    assertEquals(before, run(PODS) + run(CLAIMS));
  }

  private void recoverFromLostMajority() throws Exception {
    pods.kill("lockstep-n1-0");
    pods.kill("lockstep-n3-0");
    run("kubectl wait pod -l app=lockstep --for=condition=ready=false --timeout=2m");
    String claims = run(CLAIMS);
    fails(block("recover.sh restore-file").strip() + " <<< yes", "no volume was deleted");
    assertEquals(claims, run(CLAIMS));

    String output = run(block("recover.sh recover-n2").strip() + ",n3 <<< yes");
    String survivor = output.replaceFirst("(?s).*Recovering from (n[23]).*", "$1");
    assertEquals("blue", colorAt("n1"));
    run("ls " + pods.volume("data-lockstep-" + survivor + "-0") + "/data-old-*/log");
  }

  private void backUpAndRestore() throws Exception {
    String upload = "  suspend: true\n  command: [cp, '{}', /var/backups/lockstep/copy]\n";
    Files.writeString(
        home.resolve("values.yaml"), block("backup:\n") + upload, StandardOpenOption.APPEND);
    run(UPGRADE);
    run(block("create job first-backup"));
    Files.move(
        pods.volume("lockstep-backups").resolve("copy"),
        pods.volume("data-lockstep-n1-0").resolve("restore.backup"));
    run("lockstep kv put color red");

    String before = run(PODS) + run(CLAIMS);
    pods.leavePending(pod -> pod.contains("lockstep-backups"));
    fails("WAIT_SECONDS=1 examples/kubernetes/recover.sh restore <<< yes", "Nothing has changed");
    assertEquals(before, run(PODS) + run(CLAIMS));
    // Only the volume of n1 is in another zone than the backups.
    pods.leavePending(pod -> pod.contains("lockstep-backups") && pod.contains("data-lockstep-n1"));

    run("kubectl scale statefulset -l app=lockstep --replicas=0");
    run("kubectl wait pod -l app=lockstep --for=delete --timeout=2m");
    run("kubectl create job file --from=cronjob/lockstep-restore-file");
    run("kubectl wait job file --for=condition=complete --timeout=2m");
    run("kubectl delete job file --cascade=foreground");
    run(
        "WAIT_SECONDS=200 "
            + block("recover.sh restore\n").strip()
            + " --above 4000000000000000 <<< yes");
    assertEquals("blue", colorAt("n3"));
    assertTrue(pods.logs().matches("(?s).*beginning at revision 4\\d{15}.*"), pods.logs());
  }

  private void addAndRemoveMembers() throws Exception {
    String before = run(PODS);
    run(UPGRADE + " --set members=5,image.tag=next; " + AWAIT_READY);
    awaitVoters(5);
    String all = run(PODS);
    assertTrue(all.startsWith(before), "no old pod restarts");

    fails(UPGRADE + " --set members=3", "first run: lockstep member remove n4");
    run("helm rollback lockstep");
    awaitControllers();
    assertEquals(all, run(PODS));

    run(block("member remove n5") + UPGRADE + " --set members=4");
    run(RESTART + " lockstep-n1-0");
    assertEquals("blue", colorAt("n1"));
  }

  /** Waits until the cluster has exactly this many members, all voters. Returns its id. */
  private static String awaitVoters(int count) throws Exception {
    Program.until(
        count + " voters",
        () -> {
          List<String> roles = cluster().get("members").findValuesAsText("role");
          return roles.size() == count && roles.stream().allMatch("voter"::equals);
        });
    return cluster().get("cluster_id").asText();
  }

  private static JsonNode cluster() throws Exception {
    return JSON.readTree(curl("n1", "lockstep", "/v1/cluster"));
  }

  private static String colorAt(String member) throws Exception {
    return curl(member, "lockstep", "/v1/kv/color?raw");
  }

  private static String curl(String member, String host, String path) throws Exception {
    return run(
        ("curl -fsS --retry 60 --retry-delay 1 --cacert client/ca.crt --cert client/tls.crt"
                + " --key client/tls.key --connect-to ::%s:%d 'https://%s%s'")
            .formatted(PodRunner.address(member), pods.clientPort(), host, path));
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
