/** The commands that run a program while they hold a grant: lock, elect, semaphore and once. */
@NullMarked
package io.lockstep.cli.run;

import org.jspecify.annotations.NullMarked;
