/** The subcommands of {@code bin/lockstep-bench}. */
@NullMarked
package io.lockstep.bench;

import org.jspecify.annotations.NullMarked;
