package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.JDK;
import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Kubernetes with the machines m1, m2 and m3, which have the image of this build. The scripts in
 * the resource folder {@code kubelets} describe the method.
 */
final class Kubelets implements AutoCloseable {
  private static final Path CONTAINERS = Path.of("/opt/lockstep-tests/containers");
  private static final Path CONTAINERD = CONTAINERS.resolve("containerd/usr/bin");
  private static final String BUILD =
      """
      chmod 755 .
      cp -r "$SCRIPTS" scripts
      chmod -R 755 scripts
      mkdir context
      tar -xzf "$TOP/ops/target/lockstep-$VERSION.tar.gz" -C context --strip-components 1
      unshare --mount --net scripts/build-image context "lockstep:$VERSION" 2>&1
      """;

  private final Path folder;
  private final Program cluster;

  Kubelets() throws Exception {
    Tools.requireRoot();
    for (String program : List.of("buildah", "crun", "gcc", "jq", "openssl", "python3")) {
      Tools.require(program, program);
    }
    Tools.require("ip", "iproute2");
    Tools.require("nft", "nftables");
    List<Path> programs =
        List.of(
            CONTAINERD.resolve("containerd"),
            Program.KUBERNETES.resolve("kubelet"),
            Program.ETCD.resolve("etcd"),
            Chart.HELM);
    programs.forEach(Program::assumeInstalled);
    StringBuilder path = new StringBuilder();
    programs.forEach(program -> path.append(program.getParent()).append(':'));

    folder = Files.createTempDirectory("kubelets");
    NewUser root = new NewUser(folder).set("PATH", path + "/usr/sbin:/usr/bin:/sbin:/bin");
    root.set("TOP", TOP).set("VERSION", VERSION).set("JAVA_HOME", JDK);
    root.set("SCRIPTS", scripts()).set("CONTAINERS", CONTAINERS).set("LOCKSTEP_JAVA_OPTS", "");
    System.out.println(root.run(BUILD));
    cluster = root.start("exec \"$PWD/scripts/cluster\"");
    try {
      cluster.awaitOutput("ready");
    } catch (AssertionError failure) {
      cluster.close();
      throw failure;
    }
  }

  private static Path scripts() throws Exception {
    return Path.of(Objects.requireNonNull(Kubelets.class.getResource("/kubelets")).toURI());
  }

  /** The file with which kubectl and Helm act as the administrator. */
  Path kubeconfig() {
    return folder.resolve("state/config");
  }

  /** Starts a bash script in the network of the machines. */
  Program start(NewUser user, String script) throws IOException {
    String target = "--target=" + cluster.pid();
    return user.start(
        List.of("nsenter", "--net", target, "bash", "-euo", "pipefail", "-c", script));
  }

  /** Returns the id of the kubelet of a machine. */
  long kubelet(String machine) {
    return process("--hostname-override=" + machine);
  }

  /** Returns the id of the JVM of a member. */
  long member(String id) {
    return process("io.lockstep.ops.Main\0node\0--id=" + id);
  }

  private long process(String arguments) {
    List<Long> found =
        descendants()
            .map(ProcessHandle::pid)
            .filter(pid -> commandLine(pid).contains(arguments + "\0"))
            .toList();
    assertEquals(1, found.size(), "processes with " + arguments);
    return found.getFirst();
  }

  private Stream<ProcessHandle> descendants() {
    return ProcessHandle.of(cluster.pid()).stream().flatMap(ProcessHandle::descendants);
  }

  private static String commandLine(long pid) {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/cmdline"), StandardCharsets.ISO_8859_1);
    } catch (IOException ended) {
      return "";
    }
  }

  /** The end of the first process of a PID namespace ends all others, and with them all mounts. */
  @Override
  public void close() throws IOException {
    List<ProcessHandle> processes = descendants().toList();
    cluster.close();
    Program.until(
        "the end of all pods", () -> processes.stream().noneMatch(ProcessHandle::isAlive));
    Folders.delete(folder);
  }
}
