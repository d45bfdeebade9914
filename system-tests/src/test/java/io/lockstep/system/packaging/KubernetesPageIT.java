package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Chart.block;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Follows docs/how-to/run-on-kubernetes.md with one installation. Each test leaves three ready
 * members with the color blue. The order puts first what needs the places of the first pods.
 */
@InGroup(Group.KUBERNETES)
@Isolated("Kubernetes and the members fill both processors")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesPageIT extends KubeletFixture {
  private static final String NAMESPACE = "page";
  private static final String WITH_RESTARTS = " --set restartAfterUpgrade=true";
  private static final String RECOVER = "examples/kubernetes/recover.sh ";
  private static final String ENDPOINTS =
      block("LOCKSTEP_ENDPOINTS=https").strip().replace("NAMESPACE", NAMESPACE);

  private static String notes;
  private static String readyAfterInstallation;

  @BeforeAll
  @Timeout(1800)
  static void install() throws Exception {
    useNamespace(NAMESPACE);
    notes = run(INSTALL + " --wait --timeout 10m").replace(" -n " + NAMESPACE, "");
    readyAfterInstallation = get("pods -l app=lockstep", "{..containerStatuses[*].ready}");
    run(AWAIT_READY);
    connectClient();
    fails("lockstep kv put color blue", "forbidden");
    run(ADMINISTRATOR + "; lockstep kv put color blue");
  }

  @Test
  @Order(1)
  void firstCommandsTakeALockOnThreeMachines() throws Exception {
    String lock = block("lock first").lines().toList().get(2);
    assertContains(readyAfterInstallation, "true");
    List.of(AWAIT_READY, lock, ADMINISTRATOR).forEach(command -> assertContains(notes, command));
    assertEquals("locked\n", run(lock));
    assertEquals(Set.of("m1", "m2", "m3"), Set.of(machine("n1"), machine("n2"), machine("n3")));
    awaitAdvertised("lockstep-n1-0.lockstep-peers.page.svc");
    ask("n1", "lockstep.page.svc.cluster.local", "/readyz");
    run("trap 'kill $!' EXIT\n" + block("port-forward"));
  }

  @Test
  @Order(2)
  void commandInAMemberUsesTheClassCacheOfTheImage() throws Exception {
    String caches =
        """
        kubectl exec lockstep-n1-0 -- lockstep lock cache --certs /etc/lockstep/tls \\
          --endpoints localhost:8400 -- sh -c 'cat /proc/[0-9]*/maps || true' |
          grep -o '/[^ ]*/cli-' | sort -u
        """;
    assertEquals("/opt/lockstep/lib/cli-\n", run(caches));
    assertEquals("", run("kubectl exec lockstep-n1-0 -- find /var/lib/lockstep -name 'cli-*'"));
  }

  @Test
  @Order(3)
  void recoveryRefusesToReplaceARunningCluster() throws Exception {
    String before = pods() + claims();
    fails(RECOVER + "recover-n2 <<< yes", "the cluster has a majority");
    fails(RECOVER + "restore-file <<< no", "Nothing has changed");
    // The machine of n1 has no second processor free.
    run(
        """
        kubectl create job early --from=cronjob/lockstep-recover-n1 --dry-run=client -o yaml |
          kubectl set resources --local -f - --requests=cpu=10m -o yaml | kubectl create -f -
        kubectl wait job early --for=condition=failed --timeout=3m
        """);
    assertContains(run("kubectl logs job/early"), "Members still have pods");
    run("kubectl delete job early --cascade=foreground");
    assertEquals(before, pods() + claims());
  }

  @Test
  @Order(4)
  void clientsWithTheAdvisedEndpointsOutliveADeadMachine() throws Exception {
    assertContains(notes, ENDPOINTS.replace("." + NAMESPACE + ".svc", ""));
    startClient("commands", machine("n2"), "sleep, infinity");
    long kubelet = kubelets.kubelet(machine("n1"));
    run("kill -STOP " + kubelet);
    try {
      cutOff("n1");
      String inService = "{.items[*].endpoints[*].conditions.ready}";
      assertEquals(
          "true true true",
          get("endpointslices -l kubernetes.io/service-name=lockstep", inService));
      run("kubectl exec commands -- bash -ec 'for n in {1..5}; do lockstep kv put n $n; done'");
    } finally {
      reconnect("n1");
      run("kill -CONT " + kubelet + "; kubectl delete pod commands");
    }
    awaitReadyMembers();
  }

  @Test
  @Order(5)
  void budgetAllowsOneDrainAtATime() throws Exception {
    String first = machine("n2");
    String second = machine("n3");
    String drain = "kubectl drain --delete-emptydir-data ";
    try {
      run(drain + first + " --timeout 5m");
      fails(drain + second + " --pod-selector app=lockstep --timeout 8s", "disruption budget");
      assertEquals("blue", colorAt("n3"));
    } finally {
      run("kubectl uncordon " + first + " " + second);
    }
    awaitReadyMembers();
  }

  @Test
  @Order(6)
  void upgradeThatAddsBackupsSucceedsWithWait() throws Exception {
    List<String> before = pods();
    enableBackups();
    assertEquals(before, pods());
    String volume = get("pvc lockstep-backups", "{.spec.volumeName}");
    assertEquals(machine("n1"), get("pv " + volume, "{..nodeSelectorTerms..values[0]}"));
  }

  /** Takes one backup, and keeps a copy of it. No later one follows. */
  private static void enableBackups() throws Exception {
    if (!Files.readString(home.resolve("values.yaml")).contains("backup:")) {
      String upload = "  suspend: true\n  command: [cp, '{}', /var/backups/lockstep/copy]\n";
      addValues(block("backup:\n") + upload);
      run(UPGRADE + " --wait --timeout 3m");
      run(block("create job first-backup"));
    }
  }

  @Test
  @Order(7)
  void prometheusGetsAUserAndADeletedOneStaysDeleted() throws Exception {
    String upgrade =
        UPGRADE
            + " --set prometheus.monitor=true; kubectl wait job --all --for=condition=complete"
            + " --timeout=5m";
    String asPrometheus = "lockstep status --certs prometheus";
    run("kubectl apply -f \"$FIXTURES/definitions.yaml\"");
    run("kubectl wait crd --all --for=condition=established --timeout=2m");
    run(upgrade);
    run(block("mkdir -m 700").replace("client", "prometheus") + asPrometheus);
    fails("lockstep kv get color --certs prometheus", "forbidden");

    run("lockstep user delete prometheus; kubectl delete job -l app=lockstep.users; " + upgrade);

    assertContains(run("kubectl logs -l app=lockstep.users"), "the role prometheus exists");
    fails(asPrometheus, "lacks the permission cluster:read");
  }

  @Test
  @Order(8)
  void holderKeepsItsLockWhileTheJobAndTheScriptRestartTheMembers() throws Exception {
    startClient("holder", machine("n2"), "lockstep, lock, held, --, sleep, infinity");
    until("the holder", () -> run("lockstep locks").contains("held"));
    List<String> before = pods();

    run(UPGRADE + WITH_RESTARTS + " --set podAnnotations.round=two --timeout 10m");
    assertUpToDate();
    List<String> afterJob = pods();
    run(block(RESTART + "\n"));

    assertTrue(Collections.disjoint(before, afterJob) && Collections.disjoint(afterJob, pods()));
    assertContains(run("lockstep locks"), "held");
    assertEquals("Running", get("pod holder", "{.status.phase}"), run("kubectl logs holder"));
    run("kubectl delete pod holder");
  }

  @Test
  @Order(9)
  void loadBalancerPublishesNoPlainPort() throws Exception {
    String ports = "{.spec.type} {.spec.ports[*].port}";
    String plain = UPGRADE + " --set clientPlain=true,zookeeper.plain=true";
    run(plain);
    assertEquals("ClusterIP 8400 2180 2379", get("service lockstep", ports));

    String balancer = plain + ",service.type=LoadBalancer";
    run(balancer);
    assertEquals("LoadBalancer 8400", get("service lockstep", ports));
    run(balancer + ",'service.loadBalancerSourceRanges={10.0.0.0/24}'");
    assertEquals("10.0.0.0/24", get("service lockstep", "{.spec.loadBalancerSourceRanges[*]}"));
    assertEquals("ClusterIP 2180 2379", get("service lockstep-plain", ports));
    run(UPGRADE);
  }

  /** The new pods have a plain port, and leave room for a fourth member. */
  @Test
  @Order(10)
  void membersReturnAfterAllPodsAreDeletedAtOnce() throws Exception {
    addValues("clientPlain: true\noneMemberPerMachine: false\n");
    run(UPGRADE);
    String cluster = awaitVoters(3);

    run(block("kubectl delete pod -l"));

    awaitReadyMembers();
    assertUpToDate();
    assertEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n2"));
    String curl = "kubectl exec lockstep-n1-0 -- curl -fsS --retry 60 --retry-all-errors ";
    run(curl + "lockstep-plain:2379/readyz");
  }

  @Test
  @Order(11)
  void failedUpgradeTouchesNoFurtherMemberWhenOneLosesItsNetwork() throws Exception {
    run(UPGRADE + WITH_RESTARTS + " --timeout 10m");
    List<String> serving = pods().subList(0, 2);

    fails(UPGRADE + WITH_RESTARTS + MISTYPED_OPTION + " --timeout 2m", "post-upgrade hooks failed");
    cutOff("n2");
    run("kubectl wait pod lockstep-n{1,2}-0 --for=condition=ready=false --timeout=3m");
    run("kubectl wait job lockstep-restart --for=condition=failed --timeout=2m");
    reconnect("n2");

    assertContains(run("kubectl logs job/lockstep-restart"), "lockstep-n3-0 crashes");
    assertEquals("blue", colorAt("n2"));
    run(block("helm rollback"));
    assertUpToDate();
    assertEquals(serving, pods().subList(0, 2));
    assertEquals("blue", colorAt("n3"));
  }

  @Test
  @Order(12)
  void memberWithALostVolumeJoinsAgain() throws Exception {
    String cluster = awaitVoters(3);
    String claims = claims();
    run(block("member remove n2"));
    assertNotEquals(claims, claims());
    assertEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n2"));
  }

  @Test
  @Order(13)
  void restoreBringsBackTheBackup() throws Exception {
    enableBackups();
    String cluster = awaitVoters(3);
    String before = pods() + claims();
    run("kubectl cordon " + machine("n1"));
    fails("WAIT_SECONDS=1 " + RECOVER + "restore <<< yes", "Nothing has changed");
    run("kubectl uncordon " + machine("n1"));
    assertEquals(before, pods() + claims());

    String volume =
        get("pv " + get("pvc lockstep-backups", "{.spec.volumeName}"), "{..local.path}");
    run(
        """
        lockstep kv put color red
        kubectl cp %s/copy lockstep-n1-0:/var/lib/lockstep/restore.backup
        kubectl scale statefulset -l app=lockstep --replicas=0
        kubectl wait pod -l app=lockstep --for=delete --timeout=3m
        kubectl create job file --from=cronjob/lockstep-restore-file
        kubectl wait job file --for=condition=complete --timeout=3m
        kubectl delete job file --cascade=foreground
        """
            .formatted(volume));
    String output =
        run(block("recover.sh restore\n").strip() + " --above 4000000000000000 <<< yes");

    assertTrue(output.matches("(?s).*beginning at revision 4\\d{15}.*"), output);
    assertNotEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n3"));
  }

  @Test
  @Order(14)
  void recoveryFromALostMajorityKeepsTheData() throws Exception {
    String cluster = awaitVoters(3);
    String claims = claims();
    cutOff("n1");
    cutOff("n3");
    run("kubectl wait pod -l app=lockstep --for=condition=ready=false --timeout=3m");
    fails(block("recover.sh restore-file").strip() + " --no-such <<< yes", "no volume was deleted");
    assertEquals(claims, claims());

    String output = run(block("recover.sh recover-n2").strip() + ",n3 <<< yes");

    String survivor = output.replaceFirst("(?s).*Recovering from (n[23]).*", "$1");
    run("kubectl exec lockstep-" + survivor + "-0 -- sh -c 'ls /var/lib/lockstep/data-old-*/log'");
    assertNotEquals(cluster, awaitVoters(3));
    assertEquals("blue", colorAt("n1"));
  }

  @Test
  @Order(15)
  void addedMemberJoinsAndLeavesOnlyByHand() throws Exception {
    String cluster = awaitVoters(3);
    List<String> before = pods();
    run(UPGRADE + "; " + UPGRADE + " --set members=4,resources.requests.cpu=100m; " + AWAIT_READY);
    awaitVoters(4);
    List<String> all = pods();
    assertEquals(before, all.subList(0, 3));

    fails(UPGRADE, "first run: lockstep member remove n4");
    run(block("helm rollback"));
    assertEquals(all, pods());

    run(block("member remove n5").replace("n5", "n4") + UPGRADE);
    assertEquals(cluster, awaitVoters(3));
  }

  private static void addValues(String lines) throws Exception {
    Files.writeString(home.resolve("values.yaml"), lines, StandardOpenOption.APPEND);
  }

  private static String machine(String member) throws Exception {
    return get("pod lockstep-" + member + "-0", "{.spec.nodeName}");
  }

  /** The status of a StatefulSet can be older than that of its pod. */
  private static void awaitReadyMembers() {
    String ready = "{.items[*].status.conditions[?(@.type==\"Ready\")].status}";
    until("ready members", () -> get("pods -l app=lockstep", ready).equals("True True True"));
  }

  /** Starts a pod of an application, as the page describes it. */
  private static void startClient(String name, String machine, String command) throws Exception {
    run(
        """
        kubectl create -f - << END
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s}
        spec:
          nodeName: %2$s
          restartPolicy: Never
          terminationGracePeriodSeconds: 1
          securityContext:
            {runAsNonRoot: true, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: client
              image: lockstep:%3$s
              command: [%4$s]
              env: [{name: LOCKSTEP_ENDPOINTS, value: "%5$s"}, {name: LOCKSTEP_CERTS, value: /tls}]
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: tls, mountPath: /tls}]
          volumes: [{name: tls, secret: {secretName: lockstep-client-tls, defaultMode: 0440}}]
        END
        kubectl wait pod %1$s --for=condition=ready --timeout=3m
        """
            .formatted(name, machine, VERSION, command, ENDPOINTS.split("=", 2)[1]));
  }

  /** Drops all packets of a member's pod. */
  private static void cutOff(String member) throws Exception {
    String chain = "add chain inet cut %1$s { type filter hook %1$s priority 0; policy drop; }; ";
    nft(member, "add table inet cut; " + chain.formatted("input") + chain.formatted("output"));
  }

  private static void reconnect(String member) throws Exception {
    nft(member, "delete table inet cut");
  }

  private static void nft(String member, String rules) throws Exception {
    run("nsenter --net --target " + kubelets.member(member) + " /usr/sbin/nft '" + rules + "'");
  }
}
