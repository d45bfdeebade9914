/** Starts and stops the event loops, and the ports on which they serve HTTP. */
@NullMarked
package io.lockstep.frontend.port;

import org.jspecify.annotations.NullMarked;
