package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -Xshare:off",
    "JAVA_TOOL_OPTIONS, -Xshare:auto",
    "JAVA_TOOL_OPTIONS, -XX:SharedArchiveFile=missing.jsa",
    "JAVA_TOOL_OPTIONS, -XX:AOTMode=on -XX:AOTCache=missing.aot",
    "JDK_JAVA_OPTIONS, -Xshare:on",
    "JDK_JAVA_OPTIONS, @options",
    "_JAVA_OPTIONS, -Xshare:on -XX:SharedArchiveFile=missing.jsa",
    "_JAVA_OPTIONS, -XX:AOTMode=on -XX:AOTCache=missing.aot",
    "LOCKSTEP_CLI_JAVA_OPTS, -XX:DumpLoadedClassList=classes"
  })
  void commandsStartWithTheClassArchiveOfAService(String variable, String options)
      throws Exception {
    String script =
        """
        set -e
        echo -Xshare:off > options
        export "$1=$2"
        lockstep kv put same/archive value > /dev/null
        lockstep kv get same/archive > printed
        lockstep kv sync same/archive --once --to synced
        """;
    try (Job job = Job.shell(folder, endpoint, script, variable, options)) {
      job.assertStatus(0);
      assertEquals("value", Files.readString(job.file("printed")).strip());
      assertEquals("value", Files.readString(job.file("synced")));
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
