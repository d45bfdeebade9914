/** High availability for Spark's standalone masters on Lockstep. */
@NullMarked
package io.lockstep.spark;

import org.jspecify.annotations.NullMarked;
