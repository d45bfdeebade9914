/** The code that the adapters for Flink and Spark share. Their jars include it. */
@NullMarked
package io.lockstep.ha;

import org.jspecify.annotations.NullMarked;
