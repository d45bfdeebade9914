package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the steps of the Dockerfile without a container engine. A minimal Debian with the JDK of the
 * build takes the place of the base image. All mounts end with the namespace of their command.
 */
@Timeout(600)
@Isolated("the training of the class cache fills both processors")
class ImageIT {
  private static final String BASE =
      """
      mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' |
        sed -n 1p)
      unshare --mount debootstrap --variant=minbase bookworm root ${mirror:+"$mirror"}
      cp /etc/hosts root/etc
      cp -rL "$JDK" root/opt/java
      mkdir context
      tar -xzf "$ARCHIVE" -C context --strip-components 1
      """;
  private static final String ENTER =
      "unshare --pid --kill-child --root=root --mount-proc env -i JAVA_HOME=/opt/java"
          + " PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin ";

  /** A node looks for the mount point of its data, so the root must be one. */
  private static final String RUN =
      """
      set -o pipefail
      mount --bind root root
      %s sh -c "$STEP" 2>&1 | tee step.log
      """
          .formatted(ENTER);

  /** As in a member's pod, only the volume is writable. The network has only its own loopback. */
  private static final String CONTAINER =
      """
      ip link set lo up
      mount --bind -o ro root root
      volume=root/var/lib/lockstep
      mount -t tmpfs -o "$(stat -c mode=%%a,uid=%%u,gid=%%g $volume)" volume $volume
      mount -t tmpfs shm root/dev/shm
      exec %s $VARIABLES "CHECK=$CHECK" \\
        setpriv --reuid "${ID%%:*}" --regid "${ID#*:}" --clear-groups tini -- bash -ec "$STEP"
      """
          .formatted(ENTER);

  @RegisterExtension static final AssembledRelease RELEASE = new AssembledRelease();
  @TempDir static Path home;
  private static NewUser root;

  @BeforeAll
  @Timeout(1800)
  static void build() throws Exception {
    Tools.requireRoot();
    Tools.require("debootstrap", "debootstrap");
    Tools.require("ip", "iproute2");
    root = new NewUser(home).set("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    root.set("JDK", System.getProperty("java.home")).set("RUN", RUN);
    root.set("ARCHIVE", RELEASE.dist().resolve("lockstep-" + VERSION + ".tar.gz"));
    String dockerfile = Checkout.read("examples/docker/Dockerfile").replace("\\\n", "");
    StringJoiner variables = new StringJoiner(" ");
    for (String line : dockerfile.lines().filter(each -> each.matches("\\w.*")).toList()) {
      String[] step = line.split(" ", 2);
      switch (step[0]) {
        case "FROM" -> root.run(BASE);
        case "RUN" -> root.set("STEP", step[1]).run("exec unshare --mount bash -ec \"$RUN\"");
        case "COPY" -> copy(List.of(step[1].split(" ")));
        case "ENV" -> root.set("VARIABLES", variables.add(step[1]).toString());
        case "HEALTHCHECK" -> root.set("CHECK", step[1].replaceFirst(".* CMD ", ""));
        case "USER", "WORKDIR", "VOLUME", "EXPOSE", "ENTRYPOINT", "CMD" -> {}
        default -> throw new AssertionError("this test cannot run " + line);
      }
    }
    assertTrue(
        Files.exists(home.resolve("root/opt/lockstep/lockstep.aot")), root.run("cat step.log"));
  }

  /** JUnit would print a warning for each absolute link. */
  @AfterAll
  static void deleteRoot() throws Exception {
    new NewUser(home).run("rm -rf --one-file-system root");
  }

  private static void copy(List<String> paths) throws Exception {
    String target = "root" + paths.getLast();
    for (String source : paths.subList(0, paths.size() - 1)) {
      String content = Files.isDirectory(home.resolve("context/" + source)) ? "/." : "";
      root.run("mkdir -p %1$s; cp -a context/%2$s %1$s".formatted(target, source + content));
    }
  }

  /** The second user is one that OpenShift could choose. The image has no name for it. */
  @ParameterizedTest
  @ValueSource(strings = {"10001:10001", "1000850000:0"})
  void userTakesALockOverTlsWithAReadOnlyRoot(String id) throws Exception {
    String script =
        """
        cd /var/lib/lockstep
        export LOCKSTEP_HEAP=1g
        {
          type curl openssl getent tar base64
          lockstep certs ca --cluster trial
          lockstep certs node n1
          lockstep node --id n1 --data data --tls n1 --client 127.0.0.1:8400 \\
            --peer 127.0.0.1:8500 --cluster n1=127.0.0.1:8500 &
          lockstep kv put color blue --certs n1 --endpoints localhost:8400 --timeout 3m
          sh -c "$CHECK"
        } >&2
        lockstep lock first --certs n1 --endpoints localhost:8400 -- echo locked
        test ! -L /usr/local/bin/lockstep-run
        cp /usr/local/bin/lockstep-run .
        ./lockstep-run lock first --certs n1 --endpoints localhost:8400 --timeout 3m -- echo copied
        """;
    root.set("ID", id).set("STEP", script).set("CONTAINER", CONTAINER);
    assertEquals(
        "locked\ncopied\n", root.run("exec unshare --mount --net bash -ec \"$CONTAINER\""));
  }

  @Test
  void healthCheckFollowsThePortOfAPlainNodeAndPassesWithoutANode() throws Exception {
    String script =
        """
        cd /var/lib/lockstep
        mkfifo work
        sh -c 'cat work; :' lockstep elect x -- node app.js &
        sh -c "$CHECK" > work
        start='lockstep node --id n1 --client 0.0.0.0:9000 --peer 127.0.0.1:1500'
        start+=' --cluster n1=127.0.0.1:1500 --initial-auth-mode off --data'
        mkdir -m 0 closed
        $start closed/data 2>&1 | grep -o 'user 12345'
        $start data > log 2>&1 &
        lockstep kv put color blue --endpoints 127.0.0.1:9000 --timeout 3m >&2
        sh -c "$CHECK" >&2
        grep 'speaks TLS' log || echo quiet
        echo http://127.0.0.1:9001 > "$LOCKSTEP_URL_FILE"
        sh -c "$CHECK" || echo unhealthy
        """;
    root.set("ID", "12345:0").set("STEP", script).set("CONTAINER", CONTAINER);
    assertEquals(
        "user 12345\nquiet\nunhealthy\n",
        root.run("exec unshare --mount --net bash -ec \"$CONTAINER\""));
  }
}
