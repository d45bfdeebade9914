package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Chart.block;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.system.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of the chart's tests on real kubelets. All share one Kubernetes, which runs one
 * installation at a time. {@code -Dtests.chart=FOLDER} tests another chart with this build's image.
 */
@Timeout(1800)
abstract class KubeletFixture {
  static final String INSTALL = block("lock first").lines().toList().get(0);
  static final String AWAIT_READY = block("lock first").lines().toList().get(1);
  static final String ADMINISTRATOR = block("--roles root").strip();
  static final String UPGRADE = block("helm upgrade").strip();
  static final String RESTART = "examples/kubernetes/restart.sh";
  static final String SECRETS =
      "kubectl get secrets --field-selector type=Opaque -o jsonpath='{.items[*].data}'";
  static final String MISTYPED_OPTION = " --set 'extraArgs={--timming=wan}'";

  /** What a failed command adds to its message. */
  private static final String DIAGNOSIS =
      """
      kubectl get pods,jobs,pvc -o wide
      kubectl get events --field-selector type=Warning | tail -n 10
      kubectl logs -l app --prefix --tail 8 --ignore-errors
      """;

  private static final Duration STEP_MAX = Duration.ofMinutes(15);

  @RegisterExtension
  static final BeforeAllCallback SHARED =
      context -> {
        ExtensionContext.Store store =
            context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
        KubeletFixture.kubelets = store.getOrComputeIfAbsent(Kubelets.class);
      };

  @TempDir static Path home;
  static Kubelets kubelets;
  private static NewUser user;

  @BeforeAll
  static void createUser() throws Exception {
    user = Chart.user(home).set("KUBECONFIG", Files.copy(kubelets.kubeconfig(), home.resolve("k")));
    user.set("LOCKSTEP_CLI_JAVA_OPTS", "-Djdk.net.hosts.file=" + home.resolve("hosts"));
    user.set("LOCKSTEP_ENDPOINTS", "https://lockstep:8400").set("LOCKSTEP_CERTS", "client");
    user.set("LOCKSTEP_TIMEOUT", "2m");
    String chart = System.getProperty("tests.chart");
    if (chart != null) {
      user.set("CHART", Checkout.TOP.resolve(chart)).set("VERSION", VERSION);
      user.run(
          """
          helm package "$CHART" --version "$VERSION" --app-version "$VERSION"
          mv "lockstep-$VERSION.tgz" lockstep-chart-*.tgz
          """);
    }
  }

  /** Ends the pods of earlier tests, and goes on in a new namespace. */
  static void useNamespace(String name) throws Exception {
    run(
        """
        kubectl delete statefulsets,deployments,cronjobs,jobs --all --all-namespaces
        kubectl delete pods --all --all-namespaces --now
        rm -rf ca client n1 n2 n3; : > values.yaml
        kubectl create namespace %1$s
        kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
        kubectl config set-context --current --namespace %1$s
        """
            .formatted(name));
  }

  /** Lets the command {@code lockstep} of scripts act as the user {@code client}. */
  static void connectClient() throws Exception {
    String service = get("service lockstep", "{.spec.clusterIP}");
    Files.writeString(home.resolve("hosts"), service + " lockstep\n127.0.0.1 localhost\n");
    run(block("mkdir -m 700"));
  }

  static String run(String script) throws Exception {
    Program program = runToEnd(script);
    if (program.awaitStatus() != 0) {
      throw new AssertionError(script + "\n" + program.output() + program.log() + diagnosis());
    }
    return program.output();
  }

  static void fails(String script, String cause) throws Exception {
    Program program = runToEnd(script);
    if (program.awaitStatus() == 0 || !program.errors().contains(cause)) {
      String actual = program.output() + program.log() + diagnosis();
      throw new AssertionError(script + " must fail with: " + cause + "\n" + actual);
    }
  }

  /** Helm and kubectl are idle while they wait, so they get a fixed time. */
  private static Program runToEnd(String script) throws Exception {
    Program program = kubelets.start(user, script);
    try {
      await(script).atMost(STEP_MAX).until(() -> !program.isAlive());
      return program;
    } finally {
      if (program.isAlive()) {
        NewUser.killWithChildren(program);
      }
    }
  }

  private static String diagnosis() throws Exception {
    return "\n" + runToEnd(DIAGNOSIS).output();
  }

  static void until(String expectation, Callable<Boolean> condition) {
    await(expectation).pollInterval(Duration.ofSeconds(1)).atMost(Program.BOUND).until(condition);
  }

  static String get(String objects, String path) throws Exception {
    return run("kubectl get " + objects + " -o 'jsonpath=" + path + "'");
  }

  /** The uids of the members' pods. */
  static List<String> pods() throws Exception {
    return List.of(get("pods -l app=lockstep", "{.items[*].metadata.uid}").split(" "));
  }

  /** The uids of the members' volume claims. */
  static String claims() throws Exception {
    return get("pvc -l app=lockstep", "{.items[*].metadata.uid}");
  }

  /** Asks a member from within its pod, with its own certificate. */
  static String ask(String member, String host, String path) throws Exception {
    return run(
        """
        tls=/etc/lockstep/tls
        kubectl exec lockstep-%s-0 -- curl -fsS --retry 120 --retry-delay 1 --retry-connrefused \\
          --cacert $tls/ca.crt --cert $tls/tls.crt --key $tls/tls.key 'https://%s:8400%s'
        """
            .formatted(member, host, path));
  }

  static String colorAt(String member) throws Exception {
    return ask(member, "localhost", "/v1/kv/color?raw");
  }

  /** Also checks that the host resolves, and that the certificate of n1 is valid for it. */
  static void awaitAdvertised(String host) {
    String url = "\"https://" + host + ":8400\"";
    until(url, () -> ask("n1", host, "/v1/cluster").contains(url));
  }

  /** Waits until the cluster has exactly this many members, all voters. Returns its id. */
  static String awaitVoters(int count) throws Exception {
    until(
        count + " voters",
        () -> {
          List<String> roles = cluster().get("members").findValuesAsText("role");
          return roles.size() == count && roles.stream().allMatch("voter"::equals);
        });
    return cluster().get("cluster_id").asText();
  }

  private static JsonNode cluster() throws Exception {
    return new ObjectMapper().readTree(ask("n1", "localhost", "/v1/cluster"));
  }

  static void assertContains(String text, String part) {
    assertTrue(text.contains(part), part + " in " + text);
  }

  /** Checks that each member runs the pod of the last upgrade. */
  static void assertUpToDate() throws Exception {
    assertEquals(
        get("statefulsets", "{.items[*].status.updateRevision}"),
        get("pods -l app=lockstep", "{.items[*].metadata.labels.controller-revision-hash}"));
  }
}
