package io.lockstep.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.JavaSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Creates the factory in a JVM that reports other versions. It needs no node. */
class HostVersionIT {
  private static final Pattern OTHER_CLASS =
      Pattern.compile("\\] io\\.lockstep\\.spark\\.(?!HostVersionIT|LockstepRecoveryModeFactory)");

  @TempDir Path folder;

  static final class Host {
    public static void main(String[] args) {
      SparkConf conf = new SparkConf(false);
      conf.set("spark.deploy.lockstep.endpoints", "http://127.0.0.1:1");
      if (args.length > 1) {
        conf.set("spark.deploy.lockstep.clusterId", args[1]);
      }
      JavaSerializer serializer = new JavaSerializer(conf);
      System.setProperty("java.specification.version", args[0]);
      try {
        new LockstepRecoveryModeFactory(conf, serializer).createPersistenceEngine().close();
      } catch (RuntimeException e) {
        System.out.println("A master would continue after " + e);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"2.12.18, 17", "2.13.8, 11"})
  void oldHostExitsBeforeAnotherClassOfTheAdapterLoads(String scala, String java) throws Exception {
    String output = run(1, scala, java);

    assertTrue(output.contains("with Scala " + scala + " on Java " + java));
    assertTrue(output.contains("needs Spark 4.0 or newer, or Spark 3.5 with Scala 2.13"));
    assertFalse(OTHER_CLASS.matcher(output).find());
  }

  @ParameterizedTest
  @CsvSource({"2.13.8-vendor, 17", "3.8.0, 25", "'', 100"})
  void newerOrUnknownHostPasses(String scala, String java) throws Exception {
    assertTrue(OTHER_CLASS.matcher(run(0, scala, java)).find());
  }

  @Test
  void masterWithoutAClusterIdExitsAndNamesTheRemedy() throws Exception {
    String output = ChildJvm.run(folder, 1, Host.class, "17");

    assertTrue(output.contains("spark.deploy.lockstep.clusterId is missing"), output);
  }

  @Test
  void factoryIsCompiledForJava8() throws IOException {
    assertEquals(8, ChildJvm.javaVersionOf(LockstepRecoveryModeFactory.class));
  }

  private String run(int status, String scala, String java) throws Exception {
    Files.writeString(folder.resolve("library.properties"), "version.number=" + scala);
    return ChildJvm.run(folder, status, Host.class, java, "shop");
  }
}
