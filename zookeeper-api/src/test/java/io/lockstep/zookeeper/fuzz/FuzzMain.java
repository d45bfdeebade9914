package io.lockstep.zookeeper.fuzz;

import io.lockstep.http.fuzz.FuzzRun;
import io.lockstep.http.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.List;

/** The entry points for {@code bin/lockstep-fuzz}. Only this module sees all targets. */
public final class FuzzMain {
  static final List<FuzzTarget> TARGETS =
      List.of(
          new FuzzTarget("frames", FrameFuzzing::check, FrameSeeds::all),
          new FuzzTarget("zookeeper", ConnectionFuzzing::check, FrameSeeds::all));

  private static final FuzzRun RUN = new FuzzRun(TARGETS);

  private FuzzMain() {}

  /** Writes the seeds of the named targets. */
  public static void main(String[] names) throws IOException {
    RUN.writeSeeds(names);
  }

  /** Jazzer calls this once, with the names of the targets. */
  public static void fuzzerInitialize(String[] names) {
    RUN.begin(names);
  }

  /** Jazzer calls this for each input. */
  public static void fuzzerTestOneInput(byte[] selected) throws IOException {
    RUN.check(selected);
  }

  /** Jazzer calls this at the end. */
  public static void fuzzerTearDown() {
    RUN.end();
  }
}
