/** Runs the scenarios that every client must pass. */
@NullMarked
package io.lockstep.conformance;

import org.jspecify.annotations.NullMarked;
