package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The variables with options for the JVM of {@code lockstep}. */
@ExtendWith(LockstepExtension.class)
class JavaOptionsIT {
  @TempDir private Path folder;
  private String endpoint;

  @BeforeEach
  void connect(LockstepNode node) {
    endpoint = node.endpoint();
  }

  @Test
  void otherCommandsStartWithTheCollectorOfAJob() throws Exception {
    String script = "JAVA_TOOL_OPTIONS=-XX:+UseG1GC lockstep kv put same/collector a";
    try (Job job = Job.shell(folder, endpoint, script)) {
      job.assertStatus(0);
    }
  }

  @Test
  void jvmTakesOptionsFromItsOwnVariable() throws Exception {
    String script = "LOCKSTEP_CLI_JAVA_OPTS='-Da=b -Xlog:gc' lockstep lock same/options -- true";
    try (Job job = Job.shell(folder, endpoint, script)) {
      assertTrue(job.ok().contains("Using Serial"), job.output());
    }
  }
}
