/** The commands that show and release locks, elections and semaphores. */
@NullMarked
package io.lockstep.cli.locks;

import org.jspecify.annotations.NullMarked;
