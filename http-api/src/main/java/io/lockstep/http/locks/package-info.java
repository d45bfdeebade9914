/** Serves locks, elections and semaphores, their signed grants, and the lists of names. */
@NullMarked
package io.lockstep.http.locks;

import org.jspecify.annotations.NullMarked;
