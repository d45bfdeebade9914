/** Serves the lease routes under {@code /v1/leases}. */
@NullMarked
package io.lockstep.http.leases;

import org.jspecify.annotations.NullMarked;
