/** Serves batches: requests that carry several independent calls. */
@NullMarked
package io.lockstep.frontend.batch;

import org.jspecify.annotations.NullMarked;
