/** Counts the round trips of operations in clusters whose members are far apart. */
@NullMarked
package io.lockstep.bench.regions;

import org.jspecify.annotations.NullMarked;
