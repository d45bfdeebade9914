/**
 * The checker for linearizability, which {@code lockstep check}, the simulator and the fault suite
 * share. It uses only the JDK.
 */
@NullMarked
package io.lockstep.linearizability;

import org.jspecify.annotations.NullMarked;
