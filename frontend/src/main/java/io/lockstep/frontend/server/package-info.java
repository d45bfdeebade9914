/** Event loops, connections and exchanges, with their limits and permission checks. */
@NullMarked
package io.lockstep.frontend.server;

import org.jspecify.annotations.NullMarked;
