package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.JDK;
import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.java.ReferenceExamplesIT;
import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds a user's new projects with the libraries and test kits of a release. The projects are in
 * {@code src/test/resources/install}.
 */
class NewProjectsIT {
  private static final Path GRADLE = Path.of("/opt/lockstep-tests/gradle-9/bin/gradle");
  private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  @RegisterExtension final AssembledRelease release = new AssembledRelease();
  @TempDir Path home;
  private NewUser user;

  @BeforeEach
  void createUser() {
    user = release.newUser(home);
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
    // Maven adds a hash of the URL to the id of a repository.
    assertLinesMatch(
        List.of(">lockstep-\\p{XDigit}+="), user.run(origins + " | sort -u").lines().toList());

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
    release.startNode();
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

    String output = user.run("\"$MAVEN_HOME/bin/mvn\" -B -f project test -Djvm=\"$OLD/bin/java\"");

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
    String output = user.run(script);

    assertTrue(output.contains("3 passed"), output);
    System.out.println(output);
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
    TestNodeProcess node = release.startNode();
    user.run("\"$JAVA_HOME/bin/java\" " + QUICK_JVM + " -cp \"" + classPath + "\" Examples");
    assertEquals(200, Http.get(node.uri("/v1/kv/invoices/last"), Program.BOUND).status());
  }
}
