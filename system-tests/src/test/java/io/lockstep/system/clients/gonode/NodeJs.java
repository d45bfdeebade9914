package io.lockstep.system.clients.gonode;

import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Node, where {@code .ci/install} puts it. If it is missing, the test is skipped. */
public final class NodeJs {
  public static final Path CLIENT = Shell.TOP.resolve("clients/node");

  private static final Path PROGRAM = Path.of("/opt/lockstep-tests/node-26/bin/node");
  private static final FutureTask<String> BUILD = new FutureTask<>(NodeJs::build);

  private NodeJs() {}

  /** Returns the command that runs Node. The first call compiles the client. */
  public static List<String> command(String... arguments)
      throws InterruptedException, ExecutionException {
    Program.assumeInstalled(PROGRAM);
    BUILD.run();
    BUILD.get();
    return Stream.concat(Stream.of(PROGRAM.toString()), Stream.of(arguments)).toList();
  }

  static Shell shell(Path folder) {
    Program.assumeInstalled(PROGRAM);
    return Shell.of(folder, PROGRAM.getParent());
  }

  private static String build() throws IOException, InterruptedException {
    return shell(Path.of("target").toAbsolutePath()).run("\"$TOP/.ci/npm\" run build");
  }
}
