/** {@code lockstep up}: three node processes on this machine. */
@NullMarked
package io.lockstep.ops.up;

import org.jspecify.annotations.NullMarked;
