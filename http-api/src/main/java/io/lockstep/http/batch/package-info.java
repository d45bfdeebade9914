/** Serves batches: requests that carry several independent calls. */
@NullMarked
package io.lockstep.http.batch;

import org.jspecify.annotations.NullMarked;
