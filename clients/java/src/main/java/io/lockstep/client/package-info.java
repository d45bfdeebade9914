/**
 * Lockstep's Java client.
 *
 * <p>The library implements its interfaces, and a later release may add methods to them. In tests,
 * use a mocking library or the test kit. Only tasks and listeners are for you to implement.
 *
 * <p>Later releases may add constants to {@link io.lockstep.client.Quotas.Limit}, {@link
 * io.lockstep.client.ClusterLimit}, {@link io.lockstep.client.Grant.Kind}, {@link
 * io.lockstep.client.Permission.Kind}, {@link io.lockstep.client.Shard.StopReason}, and the states
 * in {@link io.lockstep.client.ShardGroupStatus}. The changelog lists them. Other enums do not
 * grow.
 */
@NullMarked
package io.lockstep.client;

import org.jspecify.annotations.NullMarked;
