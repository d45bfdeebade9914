package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.kv.command.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files that repeat the version, and the script that records the commit. */
class ReleaseFilesTest {
  private static final Pattern DEPENDENCY =
      Pattern.compile(
          "lockstep-(?!spring-boot-example)[a-z-]+(?:</artifactId>\\s*<version>|:)(\\d[\\w.-]*)");

  @TempDir Path folder;

  @Test
  void minorVersionIsTheNewestLevel() {
    assertTrue(VERSION.startsWith("0." + Level.NEWEST + "."), VERSION);
  }

  @Test
  void baseImageNamesItsDistribution() {
    String file = Checkout.read("examples/docker/Dockerfile");
    assertTrue(file.lines().anyMatch(line -> line.matches("FROM .*-jre-[a-z]+")), file);
  }

  @Test
  void workflowDraftsAReleaseOnlyAfterTheTrialOfItsFiles() {
    String workflow = Checkout.read(".github/workflows/release.yml");
    assertTrue(workflow.contains("  draft:\n    needs: trial\n"), workflow);
  }

  @Test
  void changelogBeginsWithThisVersion() {
    assertTrue(Checkout.read("CHANGELOG.md").startsWith("# Changelog\n\n## " + VERSION), VERSION);
  }

  @Test
  void manualAndExampleDependOnThisVersion() throws IOException {
    List<Path> pages;
    try (Stream<Path> docs = Files.walk(TOP.resolve("docs"))) {
      Stream<Path> others =
          Stream.of("README.md", "examples/spring-boot/pom.xml").map(TOP::resolve);
      pages = Stream.concat(docs.filter(file -> file.toString().endsWith(".md")), others).toList();
    }
    boolean found = false;
    for (Path page : pages) {
      for (MatchResult dependency : DEPENDENCY.matcher(Files.readString(page)).results().toList()) {
        assertEquals(VERSION, dependency.group(1), page::toString);
        found = true;
      }
    }
    assertTrue(found);
  }

  @Test
  void goAndNodeClientsHaveThisVersion() {
    assertTrue(Checkout.read("clients/go/attempt.go").contains("lockstep-go/" + VERSION));
    assertTrue(Checkout.read("clients/node/src/attempt.ts").contains("lockstep-node/" + VERSION));
    assertTrue(Checkout.read("clients/node/package.json").contains("\"version\": \"" + VERSION));
  }

  @Test
  void goModuleIsAtTheUrlOfTheRepository() {
    String url = Checkout.read("pom.xml").split("</?release.url>", -1)[1];
    String module = "module " + url.replaceFirst("https://", "") + "/clients/go\n";
    assertTrue(Checkout.read("clients/go/go.mod").startsWith(module), "see RELEASING.md");
  }

  @Test
  void pythonPageInstallsTheWheelOfTheReleaseFirst() {
    String page = Checkout.read("docs/reference/python-client.md");
    assertTrue(page.contains("```\npip install lockstep_client-*.whl\n"));
  }

  @Test
  void checkFailsOnlyIfTheMachineHasNewerZoneRulesThanJava() throws Exception {
    String bundled = ZoneRulesProvider.getVersions("UTC").lastKey();
    String script =
        """
        for version in 1999z "$BUNDLED" 2999a; do
          echo "# version $version" > tzdata.zi
          TZDIR=$PWD "$TOP/packaging/check-zone-rules" 2>&1 && echo passed || echo failed
        done
        """;
    NewUser user = new NewUser(folder).set("TOP", TOP).set("JAVA_HOME", Checkout.JDK);

    assertLinesMatch(
        List.of(
            "passed", "passed", ".* rules " + bundled + ", but this machine has 2999a.*", "failed"),
        user.set("BUNDLED", bundled).run(script).lines().toList());
  }

  @Test
  void workflowForAReleaseChecksTheZoneRules() {
    String workflow = Checkout.read(".github/workflows/release.yml");
    assertTrue(workflow.contains(" packaging/check-zone-rules\n"));
  }

  @Test
  void commitComesFromGitOrFromItsArchive() throws Exception {
    assumeTrue(Files.exists(TOP.resolve(".git")), "a source archive has replaced the placeholder");
    String script =
        """
        mkdir -p checkout/packaging archive && cd checkout
        cp "$TOP/.gitattributes" . && cp "$TOP/packaging/write-commit" packaging
        commit() { "$1/packaging/write-commit" ~/commit.txt && cat ~/commit.txt; }
        commit .
        git init -q && git add .
        git -c user.name=Test -c user.email=test@example.com commit -qm Test
        git rev-parse --short=12 HEAD
        commit .
        git archive HEAD | tar -x -C ~/archive && commit ~/archive
        echo >> .gitattributes && commit .
        """;
    List<String> lines = new NewUser(folder).set("TOP", TOP).run(script).lines().toList();
    String head = lines.get(1);
    assertEquals(List.of("", head, head, head, head + "-dirty"), lines);
  }
}
