package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.etcd.ControlPlane;
import io.lockstep.system.harness.EtcdServer;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of the chart's tests with a real API server and real controllers. Each test has its own
 * namespace, whose pods run as processes. Subclasses share the fields, so they run in isolation.
 */
@Timeout(900)
abstract class KubernetesFixture {
  private static final String CONTROLLERS =
      "statefulset,job,disruption,persistentvolumeclaim-protection-controller";
  static final String SELECTORS =
      "kubectl get statefulsets,services,pdb -o jsonpath='{.items[*].spec.selector}'";
  static final String RESTART = "examples/kubernetes/restart.sh";

  @TempDir static Path folder;
  static Path home;
  private static EtcdServer etcd;
  private static ControlPlane kubernetes;
  static PodRunner pods;
  private static NewUser user;

  @BeforeAll
  static void start() throws Exception {
    ControlPlane.assumeInstalled();
    Tools.require("tini", "tini");
    Tools.require("openssl", "openssl");
    Tools.require("curl", "curl");
    home = Files.createDirectory(folder.resolve("home"));
    user = Chart.user(home);
    // Creates the class cache, which the image has too, and then fails for the missing options.
    user.run("lockstep node || [ $? = 2 ]");
    etcd = new EtcdServer(Program.ETCD.resolve("etcd"), folder);
    kubernetes = new ControlPlane(folder, CONTROLLERS);
    pods = new PodRunner(kubernetes, folder);
    kubernetes.start(List.of(URI.create(etcd.url())));
    pods.connect(user).set("LOCKSTEP_CERTS", "client").set("LOCKSTEP_TIMEOUT", "2m");
    user.set("LOCKSTEP_ENDPOINTS", "https://lockstep:" + pods.clientPort());
    user.set("KUBECONFIG", kubernetes.kubeconfig());
  }

  @AfterAll
  static void stop() {
    if (pods != null) {
      pods.close();
      kubernetes.close();
      etcd.close();
    }
  }

  static void useNamespace(String name) throws Exception {
    pods.use(name);
    run(
        """
        rm -rf ca client n1 n2 n3; : > values.yaml
        kubectl get namespace %1$s || kubectl create namespace %1$s
        kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
        kubectl config set-context --current --namespace %1$s
        """
            .formatted(name));
  }

  static String get(String objects, String path) throws Exception {
    return run("kubectl get " + objects + " -o \"jsonpath=" + path + "\"");
  }

  static String run(String script) throws Exception {
    Program program = runWithPods(script);
    assertEquals(0, program.awaitStatus(), script + "\n" + program.log() + pods.logs());
    return program.output();
  }

  static void fails(String script, String cause) throws Exception {
    runWithPods(script).failsWith(cause);
  }

  /** Runs the pods until the script ends. */
  private static Program runWithPods(String script) throws Exception {
    Program program = user.start(script);
    try {
      Program.until(
          script,
          () -> {
            pods.sync();
            return !program.isAlive();
          });
      return program;
    } catch (ConditionTimeoutException late) {
      PodRunner.killWithChildren(program);
      throw new AssertionError(program.output() + program.log() + pods.logs(), late);
    }
  }
}
