/** The run from which the launcher makes the class cache. */
@NullMarked
package io.lockstep.ops.rehearsal;

import org.jspecify.annotations.NullMarked;
