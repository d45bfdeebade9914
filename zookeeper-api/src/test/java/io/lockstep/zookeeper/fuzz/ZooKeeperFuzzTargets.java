package io.lockstep.zookeeper.fuzz;

import io.lockstep.frontend.fuzz.FuzzTarget;
import java.util.List;

/** The fuzz targets of ZooKeeper's protocol. */
public final class ZooKeeperFuzzTargets {
  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget("frames", FrameFuzzing::check, FrameSeeds::all),
          new FuzzTarget("zookeeper", ConnectionFuzzing::check, FrameSeeds::all));

  private ZooKeeperFuzzTargets() {}
}
