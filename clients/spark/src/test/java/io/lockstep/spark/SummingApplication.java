package io.lockstep.spark;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** The application of SparkIT. It runs small jobs until the file {@code finish} exists. */
public final class SummingApplication {
  private SummingApplication() {}

  /** Prints one line for each job: its result, and the process of its executor. */
  public static void main(String[] args) {
    try (JavaSparkContext spark = new JavaSparkContext(new SparkConf().setAppName("sums"))) {
      while (!Files.exists(Path.of("finish"))) {
        System.out.println(
            spark.parallelize(List.of(1, 2, 3), 1).glom().map(SummingApplication::sum).first());
      }
    }
  }

  private static String sum(List<Integer> numbers) {
    LockSupport.parkNanos(500_000_000);
    return numbers.stream().reduce(0, Integer::sum) + " from " + ProcessHandle.current().pid();
  }
}
