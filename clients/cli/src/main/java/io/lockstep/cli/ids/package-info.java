/** The commands that get unique ids and manage their sequences. */
@NullMarked
package io.lockstep.cli.ids;

import org.jspecify.annotations.NullMarked;
