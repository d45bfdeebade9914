package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.TOP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.system.harness.Launcher;
import io.lockstep.system.harness.Program;
import io.lockstep.system.upgrade.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The Helm chart as a release has it, and its page of the manual. */
final class Chart {
  static final Path HELM = Path.of("/opt/lockstep-tests/helm-4/bin/helm");
  static final Path FIXTURES = TOP.resolve("system-tests/src/test/resources/helm");
  static final Path RULES = TOP.resolve("ops/src/main/prometheus/lockstep.rules.yml");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```\\w*\n(.*?)^ *```");

  private Chart() {}

  /** Returns a user with Helm, kubectl and Lockstep, whose home has the chart and the examples. */
  static NewUser user(Path home) throws IOException, InterruptedException {
    Program.assumeInstalled(HELM);
    NewUser user = new NewUser(home).set("TOP", TOP).set("FIXTURES", FIXTURES);
    user.set("PATH", HELM.getParent() + ":" + Launcher.PATH.getParent() + ":/usr/bin:/bin");
    user.set("JAVA_HOME", System.getProperty("java.home"));
    user.set("KUBECONFIG", "/dev/null");
    user.run(
        """
        "$TOP/packaging/helm/pack" .
        mkdir examples; cp -r "$TOP/examples/kubernetes" examples
        """);
    return user;
  }

  /** Returns the file of the chart of the last release, as a word for the shell. */
  static String released() {
    return "'" + Release.LAST.chart() + "'";
  }

  /** Returns the only code block of the page that contains this text, for the packed chart. */
  static String block(String text) {
    List<String> blocks =
        BLOCK
            .matcher(Checkout.read("docs/how-to/run-on-kubernetes.md"))
            .results()
            .map(block -> block.group(1).stripTrailing().stripIndent() + "\n")
            .filter(block -> block.contains(text))
            .toList();
    assertEquals(1, blocks.size(), "blocks with " + text + ": " + blocks);
    return blocks.getFirst().replaceAll("oci://\\S+/charts/lockstep", "lockstep-chart-*.tgz");
  }

  /** Returns a script that writes the chart {@code shop}, which depends on this packed chart. */
  static String parent(String archive) {
    return """
    rm -rf shop; mkdir -p shop/charts shop/templates; cp %s shop/charts
    cat > shop/Chart.yaml << END
    {apiVersion: v2, name: shop, version: 1.0.0,
     dependencies: [{name: lockstep, version: '*', condition: lockstep.enabled}]}
    END
    """
        .formatted(archive);
  }
}
