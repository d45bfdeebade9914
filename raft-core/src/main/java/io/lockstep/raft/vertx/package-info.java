/** Adapts Vert.x. Only this package uses its internal classes, which any update may change. */
@NullMarked
package io.lockstep.raft.vertx;

import org.jspecify.annotations.NullMarked;
