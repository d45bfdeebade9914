/** Thousands of quiet clients, at rest and while nodes fail. */
@NullMarked
package io.lockstep.bench.fleet;

import org.jspecify.annotations.NullMarked;
