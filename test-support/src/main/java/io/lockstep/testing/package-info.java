/** Decides which tests a run includes, reports on the run, starts JVMs and waits for conditions. */
@NullMarked
package io.lockstep.testing;

import org.jspecify.annotations.NullMarked;
