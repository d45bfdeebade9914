/** Serves the routes for numbers: sequences, worker ids and fences. */
@NullMarked
package io.lockstep.http.ids;

import org.jspecify.annotations.NullMarked;
