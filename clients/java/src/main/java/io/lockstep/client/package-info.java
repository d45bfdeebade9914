/**
 * Lockstep's Java client.
 *
 * <p>You may implement the interfaces, for example as test doubles. A method that a later release
 * adds has a default, which may throw {@link java.lang.UnsupportedOperationException}.
 *
 * <p>Later releases may add constants to {@link io.lockstep.client.Quotas.Limit}, {@link
 * io.lockstep.client.ClusterLimit}, {@link io.lockstep.client.Grant.Kind}, {@link
 * io.lockstep.client.Permission.Kind}, {@link io.lockstep.client.Shard.StopReason}, and the states
 * in {@link io.lockstep.client.ShardGroupStatus}. The changelog lists them. A program receives a
 * new constant only where it, or an operator of its cluster, uses the new feature. Other enums do
 * not grow.
 */
@NullMarked
package io.lockstep.client;

import org.jspecify.annotations.NullMarked;
