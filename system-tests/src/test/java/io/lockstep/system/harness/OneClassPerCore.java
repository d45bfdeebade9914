package io.lockstep.system.harness;

import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.support.hierarchical.ParallelExecutionConfiguration;
import org.junit.platform.engine.support.hierarchical.ParallelExecutionConfigurationStrategy;

/**
 * Runs one class of process tests on each core, because the cluster of one class can keep a core
 * busy. The POM of this module selects this strategy.
 */
public final class OneClassPerCore implements ParallelExecutionConfigurationStrategy {
  /** More clusters would delay each other on the disk. */
  private static final int CLASSES_MAX = 3;

  private static final int KEEP_ALIVE_SECONDS = 30;

  @Override
  public ParallelExecutionConfiguration createConfiguration(ConfigurationParameters parameters) {
    return new FixedPool(Math.min(CLASSES_MAX, Runtime.getRuntime().availableProcessors()));
  }

  /** A pool that adds no thread when a test blocks. */
  private record FixedPool(int threads) implements ParallelExecutionConfiguration {
    @Override
    public int getParallelism() {
      return threads;
    }

    @Override
    public int getMinimumRunnable() {
      return threads;
    }

    @Override
    public int getMaxPoolSize() {
      return threads;
    }

    @Override
    public int getCorePoolSize() {
      return threads;
    }

    @Override
    public int getKeepAliveSeconds() {
      return KEEP_ALIVE_SECONDS;
    }

    @Override
    public Predicate<? super ForkJoinPool> getSaturatePredicate() {
      return pool -> true;
    }
  }
}
