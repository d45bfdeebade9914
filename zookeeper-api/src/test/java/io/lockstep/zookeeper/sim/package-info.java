/**
 * The level {@code zookeeper} of the simulator. Simulated clients send frames to the real
 * connections of simulated nodes, and check the order of replies and the safety of their locks.
 */
@NullMarked
package io.lockstep.zookeeper.sim;

import org.jspecify.annotations.NullMarked;
