/** Serves jobs under {@code /v1/jobs}, and the periods of their runs under {@code /v1/once}. */
@NullMarked
package io.lockstep.http.jobs;

import org.jspecify.annotations.NullMarked;
