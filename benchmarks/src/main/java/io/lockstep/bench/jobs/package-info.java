/** Measures the programs that run a command under a lock. */
@NullMarked
package io.lockstep.bench.jobs;

import org.jspecify.annotations.NullMarked;
