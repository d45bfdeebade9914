package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.conformance.Cluster;
import io.lockstep.system.harness.ClientCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The caller's JVM options for TLS reach the client of a command under a grant. */
class TrustStoreIT {
  @Test
  void lockUsesTheTrustStoreOfTheJvmsVariable(@TempDir Path folder) throws Exception {
    String script =
        """
        set -e
        export LOCKSTEP_AUTH_TOKEN=$(lockstep token create ann --certs "$1/n1" -o json |
          sed 's/.*"token":"\\([^"]*\\)".*/\\1/')
        "$2/bin/keytool" -importcert -noprompt -file "$1/n1/ca.crt" -keystore 'trust store' \\
          -storepass secret 2> /dev/null
        lockstep lock a --timeout 5s -- true 2> /dev/null || echo refused
        export JAVA_TOOL_OPTIONS="-javaagent:missing.jar '-Djavax.net.ssl.trustStore=trust store'"
        JDK_JAVA_OPTIONS=-Djavax.net.ssl.trustStorePassword=secret lockstep lock a -- echo held
        """;
    try (Cluster cluster = ClientCluster.startClosed(folder, 1)) {
      String endpoint = cluster.endpoints().getFirst().toString();
      CliRun.of(endpoint, "user", "put", "ann", "--roles=root", "--certs=" + folder.resolve("n1"))
          .ok();
      String home = System.getProperty("java.home");
      try (Job job = Job.shell(folder, endpoint, script, folder.toString(), home)) {
        assertEquals("refused\nheld\n", job.ok());
      }
    }
  }
}
