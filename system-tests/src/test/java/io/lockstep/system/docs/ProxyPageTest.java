package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.MonitoredNode;
import io.lockstep.system.harness.ProcessCertificates;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the configurations of HAProxy and nginx in the documentation. */
@InGroup(Group.SERVER)
class ProxyPageTest {
  private static final Path PAGE = Path.of("..", "docs", "how-to", "put-a-proxy-in-front.md");
  private static final Path ETCDCTL = Path.of("/opt/lockstep-tests/etcd-3.5/bin/etcdctl");

  @TempDir private Path directory;

  /** Writes the example with addresses and certificates that this machine has. */
  private Path configuration(String language, Path certificate, int node, int proxy)
      throws IOException {
    Matcher block =
        Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(Files.readString(PAGE));
    assertTrue(block.find(), "an example for " + language);
    String text =
        block
            .group(1)
            .replaceAll("n[123]\\.example:8400", "127.0.0.1:" + node)
            .replace("listen 8400", "listen 127.0.0.1:" + proxy)
            .replace("ssl_name lockstep.example", "ssl_name n1")
            .replace("http {", "http { access_log off;")
            .replace("/etc/nginx/tls/lockstep.example", certificate.resolve("tls").toString())
            .replace("/etc/lockstep/tls", certificate.toString());
    return Files.writeString(directory.resolve(language), text);
  }

  @Test
  void haproxyAcceptsItsConfiguration() throws Exception {
    Tools.require("haproxy", "haproxy");
    Path certificate = directory.resolve("tls");
    ProcessCertificates.issue(certificate, "n1", "lockstep.example");
    Path file = configuration("haproxy", certificate, 8400, 8400);
    assertEquals(0, Tools.run("haproxy", "-c", "-f", file.toString()));
  }

  @Test
  void nginxCarriesHttpGrpcAndTheConsole() throws Exception {
    Tools.require("nginx", "nginx-light");
    if (!Files.isExecutable(ETCDCTL)) {
      Tools.skip("needs " + ETCDCTL);
    }
    try (MonitoredNode node = new MonitoredNode(directory)) {
      int port = Ports.free();
      String file = configuration("nginx", node.certificate, node.port, port).toString();
      String settings = "daemon off; master_process off; pid " + directory.resolve("pid") + ";";
      Process nginx =
          new ProcessBuilder("nginx", "-c", file, "-e", "stderr", "-g", settings)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try {
        assertClientsPass("https://127.0.0.1:" + port, node.certificate);
      } finally {
        nginx.destroyForcibly().waitFor();
      }
    }
  }

  private void assertClientsPass(String url, Path certificate) throws Exception {
    String tls =
        " --cacert DIR/ca.crt --cert DIR/tls.crt --key DIR/tls.key "
            .replace("DIR", certificate.toString());
    String curl = "curl -sf --noproxy 127.0.0.1" + tls + url;
    String etcdctl = ETCDCTL + " --dial-timeout 20s --command-timeout 20s --endpoints " + url + tls;
    assertPrints("ok", curl + "/readyz --retry 25 --retry-delay 1 --retry-all-errors");
    assertPrints("<html", curl + "/ -L -H 'Accept: text/html'");
    assertPrints("color", curl + "/v1/kv/color -X PUT -d blue -H 'Origin: " + url + "'");
    assertPrints("blue", etcdctl + "get color");
    assertPrints(
        "TTL(60)",
        etcdctl + "lease keep-alive --once $(" + etcdctl + "lease grant 60 | cut -d' ' -f2)");
    assertPrints("blue", curl + "/v1/kv/color");
  }

  private void assertPrints(String expected, String command) throws Exception {
    Path output = directory.resolve("output");
    assertEquals(0, Tools.run("bash", "-c", command + " > " + output), command);
    String text = Files.readString(output);
    assertTrue(text.contains(expected), text);
  }
}
