package io.lockstep.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Creates the services in a JVM that reports other versions. It needs no node. */
class HostVersionIT {
  private static final Pattern OTHER_CLASS =
      Pattern.compile("\\] io\\.lockstep\\.flink\\.(?!HostVersionIT|LockstepHaServicesFactory)");

  @TempDir Path folder;

  static final class Host {
    public static void main(String[] args) throws Exception {
      System.setProperty("java.specification.version", args[0]);
      Configuration configuration = new Configuration();
      configuration.setString("high-availability.storageDir", args[1]);
      configuration.setString("high-availability.cluster-id", "shop");
      configuration.setString("high-availability.lockstep.endpoints", "http://127.0.0.1:1");
      new LockstepHaServicesFactory().createHAServices(configuration, Runnable::run).close();
    }
  }

  @ParameterizedTest
  @CsvSource({"1.20.5, 17", "2.0.2, 17", "2.2-SNAPSHOT, 21", "2.3.0, 11"})
  void oldHostIsRefusedBeforeAnotherClassOfTheAdapterLoads(String flink, String java)
      throws Exception {
    String output = run(1, flink, java);

    assertTrue(output.contains("This is Flink " + flink + " on Java " + java));
    assertTrue(output.contains("needs Flink 2.3 or newer on Java 17 or newer. Upgrade"));
    assertFalse(OTHER_CLASS.matcher(output).find());
  }

  @ParameterizedTest
  @CsvSource({"2.3.0-vendor-1.2, 17", "2.10-SNAPSHOT, 25", "<unknown>, 100"})
  void newerOrUnknownHostPasses(String flink, String java) throws Exception {
    assertTrue(OTHER_CLASS.matcher(run(0, flink, java)).find());
  }

  @Test
  void factoryIsCompiledForJava8() throws IOException {
    assertEquals(8, ChildJvm.javaVersionOf(LockstepHaServicesFactory.class));
  }

  private String run(int status, String flink, String java) throws Exception {
    Files.writeString(
        folder.resolve(".flink-runtime.version.properties"), "project.version=" + flink);
    return ChildJvm.run(folder, status, Host.class, java, folder.toUri().toString());
  }
}
