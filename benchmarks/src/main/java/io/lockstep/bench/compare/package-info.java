/** The rows of the comparison: their workloads, the table and the plot. */
@NullMarked
package io.lockstep.bench.compare;

import org.jspecify.annotations.NullMarked;
