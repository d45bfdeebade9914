/** Generates load in a closed or an open loop, and measures it. */
@NullMarked
package io.lockstep.bench.load;

import org.jspecify.annotations.NullMarked;
