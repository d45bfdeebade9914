/** Watch streams and long polls, as server-sent events or lines of JSON. */
@NullMarked
package io.lockstep.frontend.watch;

import org.jspecify.annotations.NullMarked;
