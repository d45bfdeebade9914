package io.lockstep.flink;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * The job of FlinkIT. It counts and adds the numbers from 1 to a million, slowly until the file
 * {@code finish} exists, and appends the totals to the file {@code result}.
 */
public final class CountingJob {
  private static final long LAST = 1_000_000;

  private CountingJob() {}

  /** The argument is the folder of these files. */
  public static void main(String[] args) throws Exception {
    String folder = args[0];
    StreamExecutionEnvironment job = StreamExecutionEnvironment.getExecutionEnvironment();
    job.fromSequence(1, LAST)
        .map(new Throttle(folder))
        .keyBy(item -> 0)
        .reduce((a, b) -> Tuple2.of(a.f0 + b.f0, a.f1 + b.f1))
        .filter(total -> total.f0 >= LAST)
        .map(total ->
            Files.writeString(Path.of(folder, "result"), total.toString(), CREATE, APPEND)
                .toString());
    System.out.println(job.executeAsync().getJobID());
  }

  private static final class Throttle implements MapFunction<Long, Tuple2<Long, Long>> {
    private final String folder;
    private boolean finishing;

    Throttle(String folder) {
      this.folder = folder;
    }

    @Override
    public Tuple2<Long, Long> map(Long number) {
      if (!finishing) {
        LockSupport.parkNanos(10_000_000);
        finishing = Files.exists(Path.of(folder, "finish"));
      }
      return Tuple2.of(1L, number);
    }
  }
}
