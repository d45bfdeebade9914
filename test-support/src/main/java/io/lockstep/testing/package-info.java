/** Decides which tests a run includes, reports on the run, and starts JVMs for tests. */
@NullMarked
package io.lockstep.testing;

import org.jspecify.annotations.NullMarked;
