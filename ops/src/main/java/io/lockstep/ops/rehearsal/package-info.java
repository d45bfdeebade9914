/** The training run that the launcher uses to create the class cache. */
@NullMarked
package io.lockstep.ops.rehearsal;

import org.jspecify.annotations.NullMarked;
