/** The sweep: many kinds of work with sizes from a seed, each beside one peer. */
@NullMarked
package io.lockstep.bench.sweep;

import org.jspecify.annotations.NullMarked;
