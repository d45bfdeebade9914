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
 * namespace, in which only the job for certificates runs. Subclasses share the fields, so they run
 * in isolation.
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
  static CertificateJobs jobs;
  private static NewUser user;

  @BeforeAll
  static void start() throws Exception {
    ControlPlane.assumeInstalled();
    Tools.require("tini", "tini");
    Tools.require("curl", "curl");
    home = Files.createDirectory(folder.resolve("home"));
    user = Chart.user(home);
    etcd = new EtcdServer(Program.ETCD.resolve("etcd"), folder);
    kubernetes = new ControlPlane(folder, CONTROLLERS);
    jobs = new CertificateJobs(kubernetes, folder);
    kubernetes.start(List.of(URI.create(etcd.url())));
    user.set("KUBECONFIG", kubernetes.kubeconfig());
  }

  @AfterAll
  static void stop() {
    if (jobs != null) {
      jobs.close();
      kubernetes.close();
      etcd.close();
    }
  }

  static void useNamespace(String name) throws Exception {
    jobs.use(name);
    run(
        """
        rm -rf ca n1 n2 n3; : > values.yaml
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
    Program program = runWithJobs(script);
    assertEquals(0, program.awaitStatus(), script + "\n" + program.log() + jobs.logs());
    return program.output();
  }

  static void fails(String script, String cause) throws Exception {
    runWithJobs(script).failsWith(cause);
  }

  /** Runs the jobs until the script ends. */
  private static Program runWithJobs(String script) throws Exception {
    Program program = user.start(script);
    try {
      Program.until(
          script,
          () -> {
            jobs.sync();
            return !program.isAlive();
          });
      return program;
    } catch (ConditionTimeoutException late) {
      NewUser.killWithChildren(program);
      throw new AssertionError(program.output() + program.log() + jobs.logs(), late);
    }
  }
}
