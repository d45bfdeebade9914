/** Finds turns of a shared thread that take too much CPU time. */
@NullMarked
package io.lockstep.ops.stall;

import org.jspecify.annotations.NullMarked;
