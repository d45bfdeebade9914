/** High availability for Flink on Lockstep. */
@NullMarked
package io.lockstep.flink;

import org.jspecify.annotations.NullMarked;
