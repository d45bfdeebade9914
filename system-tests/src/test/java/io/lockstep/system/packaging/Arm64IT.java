package io.lockstep.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.LocalCluster;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the archive on Debian's Java for arm64, under qemu-user. */
class Arm64IT {
  private static final Path ROOT = Path.of("/opt/lockstep-tests/java-arm64");

  /**
   * Without binfmt_misc, a script must start Java, and Java cannot run its helper for new
   * processes.
   */
  private static final String JAVA =
      """
      #!/bin/sh
      exec qemu-aarch64 -cpu neoverse-n1 -L "$ROOT" "$JVM/bin/java" -XX:TieredStopAtLevel=1 \\
        -Djdk.lang.Process.launchMechanism=FORK "$@"
      """;

  private static final String SCRIPT =
      """
      tar -xzf "$ARCHIVE" --strip-components 1
      mkdir -p java/bin; cp "$JVM/release" java
      echo "$JAVA" > java/bin/java
      printf '#!/bin/sh\\n[ "$1" = -m ] && echo aarch64 || /bin/uname "$@"' > java/bin/uname
      chmod +x java/bin/*
      export JAVA_HOME=$PWD/java PATH=$PWD/java/bin:$PATH LOCKSTEP_CACHE=/dev/null/none
      export LOCKSTEP_TRUST_LOCAL_USERS=1 # qemu-user cannot name the owner of a socket.
      bin/lockstep node --id n1 --data data --client "$CLIENT" --peer "$PEER" \\
        --cluster "n1=$PEER" --stall-threshold 1h >&2 &
      trap "kill -KILL $!" EXIT
      bin/lockstep lock first --endpoints "$CLIENT" --ttl 10m --timeout 10m -- echo locked
      grep -c -m 1 'native/aarch64/.*epoll' "/proc/$!/maps"
      """;

  @Test
  @Timeout(900)
  void nodeGrantsALockToTheCommandLine(@TempDir Path home) throws Exception {
    Path jvm = ROOT.resolve("usr/lib/jvm/java-25-openjdk-arm64");
    Tools.require("qemu-aarch64", "qemu-user");
    Program.assumeInstalled(jvm.resolve("bin/java"));
    List<Integer> ports = LocalCluster.freePorts(2);
    NewUser user = new NewUser(home).set("ROOT", ROOT).set("JVM", jvm).set("JAVA", JAVA);
    user.set(
        "ARCHIVE", Checkout.TOP.resolve("ops/target/lockstep-" + Checkout.VERSION + ".tar.gz"));
    user.set("CLIENT", "127.0.0.1:" + ports.get(0)).set("PEER", "127.0.0.1:" + ports.get(1));

    assertEquals("locked\n1\n", user.run(SCRIPT));
  }
}
