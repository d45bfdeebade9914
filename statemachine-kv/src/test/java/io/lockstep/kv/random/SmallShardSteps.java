package io.lockstep.kv.random;

import io.lockstep.kv.apply.SafetyRules;

/** Correct rules under which even a small group needs several steps for a rebalance. */
public class SmallShardSteps extends SafetyRules {
  public static final int SHARDS = 3;

  @Override
  protected int shardStep() {
    return SHARDS;
  }
}
