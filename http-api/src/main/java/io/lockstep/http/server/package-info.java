/** Event loops, connections and exchanges, with their limits and permission checks. */
@NullMarked
package io.lockstep.http.server;

import org.jspecify.annotations.NullMarked;
