/** ShedLock's locks on Lockstep. */
@NullMarked
package io.lockstep.shedlock;

import org.jspecify.annotations.NullMarked;
