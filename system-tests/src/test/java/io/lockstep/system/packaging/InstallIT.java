package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.TOOLS;
import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.java.ReferenceExamplesIT;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Assembles {@code dist/} from the output of the running build, and installs each of its files as a
 * user would. The projects of that user are in {@code src/test/resources/install}.
 */
class InstallIT {
  private static final Path GRADLE = Path.of("/opt/lockstep-tests/gradle-9/bin/gradle");
  private static final Path JDK = Path.of(System.getProperty("java.home"));
  private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  @TempDir static Path shared;
  @TempDir Path home;
  private NewUser user;
  private final List<TestNodeProcess> nodes = new ArrayList<>();

  @BeforeAll
  static void assembleAndUnpackTheServer() throws Exception {
    Tools.require("dpkg-deb", "dpkg");
    new NewUser(shared)
        .set("TOP", TOP)
        .set("PYTHON", Python.interpreter())
        .run("JAVA_HOME='" + JDK + "' \"$TOP/packaging/assemble\" dist");
    String install =
        """
        mkdir ../server
        tar -xzf ../dist/lockstep-[0-9]*-linux-*.tar.gz -C ../server --strip-components 1
        ../server/bin/lockstep prepare --quick 2>&1
        """;
    String output = new NewUser(Files.createDirectory(shared.resolve("owner"))).run(install);
    assertTrue(Files.exists(shared.resolve("server/lockstep.aot")), output);
  }

  @BeforeEach
  void createUser() {
    user = new NewUser(home).set("DIST", shared.resolve("dist")).set("VERSION", VERSION);
    user.set("SERVER", shared.resolve("server"));
  }

  @AfterEach
  void cleanUp() throws Exception {
    for (TestNodeProcess node : nodes) {
      node.kill9();
    }
    user.run("find . -type l -delete"); // JUnit warns about each link that it deletes
  }

  @Test
  void checksumsCoverEachDownload() throws Exception {
    assertEquals(
        user.run("cd \"$DIST\" && ls -d lockstep* | sed 's/$/: OK/'"),
        user.run("cd \"$DIST\" && sha256sum --check SHA256SUMS"));
  }

  @Test
  void archivesTakeALockWithTheirOwnJava() throws Exception {
    user.removeJavaFromPath();
    TestNodeProcess node = startNode();
    String script =
        """
        [ -z "$(command -v java)" ]
        mkdir cli; tar -xzf "$DIST"/lockstep-cli-*-linux-*.tar.gz -C cli --strip-components 1
        export LOCKSTEP_CLI_JAVA_OPTS=-XshowSettings:properties
        cli/bin/lockstep lock report --timeout 1m -- printenv LOCKSTEP_LOCK_TOKEN 2> settings
        sed -n 's/^ *java.home = //p' settings
        cli/bin/lockstep version
        "$SERVER/bin/lockstep" version
        """;

    List<String> lines = user.run(script).lines().toList();

    String cluster = Http.get(node.uri("/v1/cluster"), Program.BOUND).body();
    JsonNode member = new ObjectMapper().readTree(cluster).at("/members/0");
    String commit = member.path("commit").asText();
    assertTrue(commit.matches("\\p{XDigit}{12,}(-dirty)?") || !Files.exists(TOP.resolve(".git")));
    assertEquals(VERSION, member.path("version").asText());
    String version = "Lockstep " + VERSION + (commit.isEmpty() ? "" : " (commit " + commit + ")");
    String runtime = home.resolve("cli/runtime").toRealPath().toString();
    assertLinesMatch(List.of("[1-9]\\d*", runtime, version, version), lines);
    assertEquals(
        shared.resolve("server/runtime/bin/java").toRealPath(),
        Path.of("/proc/" + node.pid() + "/exe").toRealPath());
  }

  @Test
  void runtimeHasEachModuleThatTheServerUses() throws Exception {
    String script =
        """
        cd "$SERVER"
        "$JDK/bin/jdeps" -J-XX:TieredStopAtLevel=1 --ignore-missing-deps --list-deps \\
          lib/{,cli/}*-"$VERSION".jar | tr -d ' ' | cut -d / -f 1 | sort -u > ~/used
        grep -q java.net.http ~/used
        runtime/bin/java --list-modules | cut -d @ -f 1 | sort | comm -23 ~/used -
        """;
    assertEquals("", user.set("JDK", JDK).run(script));
  }

  @Test
  void runtimeTrustsOnlyThePublicAuthorities() throws Exception {
    String count = "\"$SERVER/runtime/bin/keytool\" -list -cacerts | grep -c trustedCertEntry";
    assertEquals(user.run("ls /usr/share/ca-certificates/mozilla | wc -l"), user.run(count));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lockstep", "lockstep-cli"})
  void debianPackagesHaveTheArchivesAndTheirDocuments(String name) throws Exception {
    String script =
        """
        check() { # check ARCHITECTURE ARCHIVE
          mkdir "$1"; cd "$1"
          dpkg-deb --raw-extract "$DIST/${NAME}_"*"_$1.deb" root
          tar -xzf "$DIST/$2"
          sed -i '1s|.*bash.*|#!/bin/bash -p|' "$NAME-$VERSION"/bin/lockstep*
          diff -r --no-dereference "$NAME-$VERSION" "root/opt/$NAME"
          [ -x "root$(readlink root/usr/bin/lockstep)" ]
          zcat "root/usr/share/doc/$NAME/changelog.gz" | cmp - "$NAME-$VERSION/CHANGELOG.md"
          grep -q 'Apache License' "root/usr/share/doc/$NAME/copyright"
          grep -c '^Recommends:.*java' root/DEBIAN/control || true
          cd ..
        }
        check all "$NAME-$VERSION.tar.gz"
        architecture=$(dpkg --print-architecture)
        check "$architecture" "$NAME-$VERSION-linux-$architecture.tar.gz"
        """;
    assertEquals("1\n0\n", user.set("NAME", name).run(script), "only the first asks for Java");
  }

  /** The package's script sees its own /opt, and cannot create users or folders. */
  @Test
  void debianPackageTrainsAClassCacheForAllUsersAtItsInstallation() throws Exception {
    Tools.requireRoot();
    String script =
        """
        dpkg-deb --raw-extract "$DIST/lockstep_"*"_$(dpkg --print-architecture).deb" root
        mount --bind root/opt /opt
        mkdir stubs
        for name in getent install systemctl; do ln -s /bin/true "stubs/$name"; done
        (umask 077; PATH=$PWD/stubs:$PATH root/DEBIAN/postinst configure >&2)
        cd /
        ls /opt/lockstep/lockstep.aot
        setpriv --reuid 65534 --regid 65534 --clear-groups lockstep prepare --quick 2>&1
        """;
    user.set("PATH", "/opt/lockstep/bin:/usr/bin:/bin").set("SCRIPT", script);
    assertEquals("/opt/lockstep/lockstep.aot\n", user.run("unshare --mount bash -ec \"$SCRIPT\""));
  }

  @Test
  void checksumsCoverTheChart() throws Exception {
    String sums = Files.readString(shared.resolve("dist/SHA256SUMS"));
    assertTrue(sums.contains("  lockstep-chart-" + VERSION + ".tgz\n"), sums);
  }

  @Test
  void archivesAndDebianPackagesHaveNoBrokenLink() throws Exception {
    String script =
        """
        unpack() { # unpack FILE
          case $1 in *.deb) dpkg-deb --fsys-tarfile "$1" ;; *) zcat "$1" ;; esac |
            tar -x --one-top-level="${1##*/}" --exclude=runtime --exclude='*/lib/*.jar'
        }
        for file in "$DIST"/lockstep-{,cli-}"$VERSION"*.tar.gz "$DIST"/*.deb; do
          unpack "$file"
        done
        find . -name CHANGELOG.md -printf '%h\\n'
        """;
    List<Path> programs = user.run(script).lines().map(home::resolve).toList();
    assertEquals(8, programs.size(), programs::toString);
    for (Path program : programs) {
      PackagedManual.assertLinksWork(program);
    }
  }

  @Test
  void billOfMaterialsHasTheHashOfEachJar() throws Exception {
    String bill = Files.readString(shared.resolve("dist/lockstep-" + VERSION + ".cdx.json"));
    for (String line : user.run("sha256sum \"$SERVER\"/lib/{,cli/}*.jar").lines().toList()) {
      assertTrue(bill.contains(line.substring(0, line.indexOf(' '))), line);
    }
    assertFalse(bill.contains("junit"), "the bill lists a library of the tests");
  }

  @ParameterizedTest
  @CsvSource({
    "lockstep-bom,",
    "lockstep-client, io.lockstep.client",
    "lockstep-flink, io.lockstep.flink",
    "lockstep-spark, io.lockstep.spark",
    "lockstep-junit, io.lockstep.junit",
    "lockstep-server, io.lockstep.server",
    "lockstep-shedlock, io.lockstep.shedlock",
    "lockstep-spring-integration, io.lockstep.spring.integration",
    "lockstep-spring-boot-starter, io.lockstep.spring.boot"
  })
  void artifactHasAllThatMavenCentralDemands(String artifact, String module) throws Exception {
    String base = "%s/dist/maven/io/lockstep/%s/%s/%2$s-%3$s".formatted(shared, artifact, VERSION);
    String pom = Files.readString(Path.of(base + ".pom"));
    for (String element : List.of("name", "description", "licenses", "developers", "connection")) {
      assertTrue(pom.contains("<" + element + ">"), element);
    }
    assertTrue(pom.contains("\n  <url>" + Checkout.property("release.url") + "</url>"), pom);
    Pattern inherited = Pattern.compile("<parent>|<build>|<profiles>|>test<|>import<|\\{revision");
    assertFalse(inherited.matcher(pom).find(), pom);
    assertEquals(module == null, pom.contains("<dependencyManagement>"), pom);
    if (module != null) {
      assertTrue(ModuleFinder.of(Path.of(base + ".jar")).find(module).isPresent(), module);
      String folder = module.replace('.', '/');
      assertTrue(hasEntry(base + "-sources.jar", folder + "/package-info.java"));
      assertTrue(hasEntry(base + "-javadoc.jar", folder + "/package-summary.html"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flink", "spark"})
  void adapterJarHasItsLibrariesRelocatedWithTheirNotices(String system) throws Exception {
    String script =
        """
        mkdir jar; cd jar
        "$JDK/bin/jar" -xf "$DIST/lockstep-$SYSTEM-$VERSION.jar"
        grep -q Jackson META-INF/NOTICE
        grep -q HttpComponents META-INF/NOTICE
        grep -q 'Apache License' META-INF/LICENSE
        find . -name '*.class' -not -path "./io/lockstep/$SYSTEM/*"
        sed -n '/<dependency>/p' "$DIST/maven/io/lockstep/lockstep-$SYSTEM/$VERSION"/*.pom
        """;

    assertEquals("", user.set("JDK", JDK).set("SYSTEM", system).run(script));
  }

  @Test
  void newMavenProjectRunsItsTestsAndTheExamplesOfTheManual() throws Exception {
    createProject("maven");
    user.set("MAVEN_HOME", System.getProperty("lockstep.mavenHome"));
    user.set("MAVEN_OPTS", QUICK_JVM + " -Duser.home=" + home);
    user.run("PATH=$SERVER/bin:$PATH \"$MAVEN_HOME/bin/mvn\" -B -q -f project test");
    assertTrue(Files.exists(home.resolve("project/target/surefire-reports/LocksTest.txt")));
    // The local repository of the build may have an installed Lockstep.
    String origins = "cat .m2/repository/io/lockstep/*/*/_remote.repositories | grep -o '>.*'";
    assertEquals(">lockstep=\n", user.run(origins + " | sort -u"));

    runExamples("project/target/classes:$(< project/target/classpath)");
  }

  @Test
  void newGradleProjectRunsTheExamplesWithOnlyTheClientAndJackson() throws Exception {
    Program.assumeInstalled(GRADLE);
    createProject("gradle");
    user.set("GRADLE", GRADLE).set("GRADLE_USER_HOME", home.resolve(".gradle"));
    user.run("\"$GRADLE\" --no-daemon --quiet --project-dir project installDist");
    assertLinesMatch(
        List.of("jackson-core-.*", "lockstep-client-" + VERSION + ".jar", "user.jar"),
        user.run("ls project/build/install/user/lib").lines().toList());

    runExamples("project/build/install/user/lib/*");
  }

  @Test
  void newVirtualEnvironmentRunsTheExamplesOfTheManual() throws Exception {
    startNode();
    String script =
        """
        "$PYTHON" -m venv --without-pip venv
        "$PYTHON" -m pip --python venv/bin/python install -q --no-index --no-compile "$DIST"/*.whl
        packages=$(echo venv/lib/python3.??/site-packages)
        diff -r --exclude=__pycache__ "$CLIENT/src/lockstep" "$packages"/lockstep
        grep -rq "END OF TERMS" "$packages"/lockstep_client-*.dist-info
        export LOCKSTEP_TEST_ENDPOINT=$LOCKSTEP_ENDPOINTS
        venv/bin/python -B -m unittest discover -s "$CLIENT/tests" -p 'test_*page.py' 2>&1
        """;
    String output =
        user.set("PYTHON", Python.interpreter()).set("CLIENT", Python.CLIENT).run(script);
    assertTrue(Pattern.compile("Ran [1-9]").matcher(output).find(), output);
  }

  @Test
  void mavenProjectWithOneDependencyLosesALockOnJava17() throws Exception {
    createProjectWithTheTestKit();
    user.set("MAVEN_HOME", System.getProperty("lockstep.mavenHome"));
    user.set("MAVEN_OPTS", QUICK_JVM + " -Duser.home=" + home).set("OLD", Program.java17());

    String output =
        besideAnotherNode("\"$MAVEN_HOME/bin/mvn\" -B -f project test -Djvm=\"$OLD/bin/java\"");

    assertTrue(output.contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0"), output);
    output.lines().filter(line -> line.contains("in BackupTest")).forEach(System.out::println);
  }

  @Test
  void gradleProjectWithOneDependencyLosesALock() throws Exception {
    Program.assumeInstalled(GRADLE);
    createProjectWithTheTestKit();
    user.set("GRADLE", GRADLE).set("GRADLE_USER_HOME", home.resolve(".gradle"));

    user.run("\"$GRADLE\" --no-daemon --quiet --project-dir project test");

    assertTrue(Files.exists(home.resolve("project/build/test-results/test/TEST-BackupTest.xml")));
  }

  @Test
  void pytestProjectWithTheWheelAndTheJarLosesALock() throws Exception {
    Tools.require("pytest-3", "python3-pytest");
    Files.writeString(home.resolve("test_backup.py"), testOfTheManual("python"));
    String script =
        """
        "$PYTHON" -m pip install -q --no-index --target site "$DIST"/*.whl
        PYTHONPATH=site LOCKSTEP_JAR=$DIST/lockstep.jar pytest-3 --durations=2 test_backup.py
        """;

    user.set("PYTHON", Python.interpreter()).set("JAVA_HOME", JDK);
    String output = besideAnotherNode(script);

    assertTrue(output.contains("3 passed"), output);
    System.out.println(output);
  }

  /** The node in LOCKSTEP_ENDPOINTS must get no write. */
  private String besideAnotherNode(String script) throws Exception {
    try (LockstepNode other = LockstepNode.start();
        Lockstep client = other.connect()) {
      long before = client.kv().put("before", "");
      String output = user.set("LOCKSTEP_ENDPOINTS", other.endpoint()).run(script);
      assertEquals(before + 1, client.kv().put("after", ""));
      return output;
    }
  }

  private void createProjectWithTheTestKit() throws Exception {
    createProject("test-kit");
    user.run("rm -r project/src/main; [ -z \"$(command -v lockstep)\" ]");
    Files.writeString(
        home.resolve("project/src/test/java/BackupTest.java"), testOfTheManual("java"));
  }

  private static String testOfTheManual(String language) {
    String page = Checkout.read("docs/how-to/test-your-service.md");
    return page.split("```" + language + "\n", 2)[1].split("```", 2)[0];
  }

  @Test
  void twineAcceptsTheWheelAndTheSdist() throws Exception {
    Program.assumeInstalled(TOOLS.resolve("twine"));
    String output = user.run(TOOLS + "/twine check --strict \"$DIST\"/lockstep_client-*");
    assertEquals(2, Pattern.compile("PASSED").matcher(output).results().count(), output);
  }

  @Test
  void keySignsTheChecksumsAndEachMavenArtifact() throws Exception {
    Tools.require("gpg", "gnupg");
    String script =
        """
        trap 'gpgconf --kill all' EXIT
        gpg --batch --passphrase '' --quick-generate-key test@example.com ed25519
        mkdir dist; cp -r "$DIST"/{maven,SHA256SUMS} dist
        "$TOP/packaging/sign" dist test@example.com
        "$JAVA_HOME/bin/jar" -xf dist/central-bundle.zip
        for file in dist/SHA256SUMS io/lockstep/*/*/*.{pom,jar}; do
          gpg --verify "$file.asc" "$file"
          echo "$file"
        done
        """;
    String verified = user.set("TOP", TOP).set("JAVA_HOME", JDK).run(script);
    assertEquals(1 + 1 + 8 * 4, verified.lines().count(), verified);
  }

  private TestNodeProcess startNode() throws IOException {
    TestNodeProcess node = user.startNode(shared.resolve("server/bin/lockstep"));
    nodes.add(node);
    node.awaitReady(Program.BOUND);
    return node;
  }

  /** The project takes other libraries from the build's repository, which saves their download. */
  private void createProject(String name) throws Exception {
    user.set("JAVA_HOME", System.getProperty("lockstep.mavenJavaHome"));
    user.set("LIBRARIES", System.getProperty("lockstep.mavenRepository"));
    user.set("TEMPLATE", TOP.resolve("system-tests/src/test/resources/install/" + name));
    user.run("cp -r \"$TEMPLATE\" project; tar -xzf \"$DIST\"/lockstep-maven-*.tar.gz");
    Path sources = Files.createDirectories(home.resolve("project/src/main/java"));
    Files.writeString(sources.resolve("Examples.java"), ReferenceExamplesIT.program());
  }

  /** The first example of the reference page writes this key under a lock. */
  private void runExamples(String classPath) throws Exception {
    TestNodeProcess node = startNode();
    user.run("\"$JAVA_HOME/bin/java\" " + QUICK_JVM + " -cp \"" + classPath + "\" Examples");
    assertEquals(200, Http.get(node.uri("/v1/kv/invoices/last"), Program.BOUND).status());
  }

  private static boolean hasEntry(String jar, String name) throws IOException {
    try (ZipFile file = new ZipFile(jar)) {
      return file.getEntry(name) != null;
    }
  }
}
