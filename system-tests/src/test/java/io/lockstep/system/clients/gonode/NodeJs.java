package io.lockstep.system.clients.gonode;

import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * The supported releases of Node, where {@code .ci/install} puts them. A missing one skips the
 * test.
 */
public enum NodeJs {
  OLDEST("20"),
  NEWEST("26");

  public static final Path CLIENT = Shell.TOP.resolve("clients/node");

  private static final FutureTask<String> BUILD = new FutureTask<>(NodeJs::build);

  private final String version;

  NodeJs(String version) {
    this.version = version;
  }

  /** Returns the command that runs Node. The first call compiles the client. */
  public List<String> command(String... arguments) throws InterruptedException, ExecutionException {
    Program.assumeInstalled(OLDEST.program());
    Program.assumeInstalled(program());
    BUILD.run();
    BUILD.get();
    return Stream.concat(Stream.of(program().toString()), Stream.of(arguments)).toList();
  }

  Shell shell(Path folder) {
    Program.assumeInstalled(program());
    return Shell.of(folder, program().getParent());
  }

  private Path program() {
    return Path.of("/opt/lockstep-tests/node-" + version, "bin/node");
  }

  private static String build() throws IOException, InterruptedException {
    return OLDEST.shell(Path.of("target").toAbsolutePath()).run("\"$TOP/.ci/npm\" run build");
  }
}
