/** Decides when a port takes the next connection from the queue of the kernel. */
@NullMarked
package io.lockstep.frontend.accept;

import org.jspecify.annotations.NullMarked;
