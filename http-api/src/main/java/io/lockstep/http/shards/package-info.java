/** Serves the groups of shards under {@code /v1/shards}. */
@NullMarked
package io.lockstep.http.shards;

import org.jspecify.annotations.NullMarked;
