/** The commands of {@code lockstep} that talk to a cluster. */
@NullMarked
package io.lockstep.cli;

import org.jspecify.annotations.NullMarked;
