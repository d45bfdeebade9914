/**
 * Decides which tests a run includes, reports on the run, starts JVMs, waits for conditions and
 * copies records.
 */
@NullMarked
package io.lockstep.testing;

import org.jspecify.annotations.NullMarked;
