/** Decides which tests a run includes, and reports on the run. */
@NullMarked
package io.lockstep.testing;

import org.jspecify.annotations.NullMarked;
