/** Serves the latches under {@code /v1/latches}. */
@NullMarked
package io.lockstep.http.latches;

import org.jspecify.annotations.NullMarked;
