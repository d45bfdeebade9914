/** Starts, restarts and kills the nodes of each product on this machine. */
@NullMarked
package io.lockstep.bench.cluster;

import org.jspecify.annotations.NullMarked;
