package io.lockstep.system.packaging;

import static io.lockstep.system.packaging.Checkout.JDK;
import static io.lockstep.system.packaging.Checkout.TOP;
import static io.lockstep.system.packaging.Checkout.VERSION;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.clients.python.Python;
import io.lockstep.system.harness.Folders;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a test the files of a release. The first test assembles {@code dist/} from the output of
 * the running build and unpacks the server, and all test classes share the result.
 */
final class AssembledRelease implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback {
  private final List<TestNodeProcess> nodes = new ArrayList<>();
  private @Nullable Path folder;
  private @Nullable NewUser user;

  /** JUnit closes this at the end of the run. */
  private static final class SharedFolder implements AutoCloseable {
    private final Path path;

    SharedFolder() throws Exception {
      Tools.require("dpkg-deb", "dpkg");
      Program.assumeInstalled(Path.of("/opt/lockstep-tests/go-1.26/bin/go"));
      path = Files.createTempDirectory("release");
      new NewUser(path)
          .set("TOP", TOP)
          .set("PYTHON", Python.interpreter())
          .set("GOCACHE", Path.of(System.getProperty("user.home"), ".cache/go-build"))
          .run("JAVA_HOME='" + JDK + "' \"$TOP/packaging/assemble\" dist");
      String install =
          """
          mkdir ../server
          tar -xzf ../dist/lockstep-[0-9]*-linux-*.tar.gz -C ../server --strip-components 1
          ../server/bin/lockstep prepare --quick 2>&1
          """;
      String output = new NewUser(Files.createDirectory(path.resolve("owner"))).run(install);
      assertTrue(Files.exists(path.resolve("server/lockstep.aot")), output);
    }

    @Override
    public void close() throws IOException {
      Folders.delete(path);
    }
  }

  /** JUnit calls this only for a static field. */
  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    ExtensionContext.Store store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    folder = store.getOrComputeIfAbsent(SharedFolder.class).path;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    for (TestNodeProcess node : nodes) {
      node.kill9();
    }
    if (user != null) {
      user.run("find . -type l -delete"); // JUnit warns about each link that it deletes
    }
  }

  Path dist() {
    return Objects.requireNonNull(folder).resolve("dist");
  }

  /** The unpacked archive of the server, with its class cache. */
  Path server() {
    return Objects.requireNonNull(folder).resolve("server");
  }

  /**
   * Returns the test's user, whose scripts get {@code DIST}, {@code SERVER} and {@code VERSION}.
   */
  NewUser newUser(Path home) {
    user = new NewUser(home).set("DIST", dist()).set("SERVER", server()).set("VERSION", VERSION);
    return user;
  }

  /** Starts a node of the release for that user. The node runs until the end of the test. */
  TestNodeProcess startNode() throws IOException {
    TestNodeProcess node = Objects.requireNonNull(user).startNode(server().resolve("bin/lockstep"));
    nodes.add(node);
    node.awaitReady(Program.BOUND);
    return node;
  }
}
