/** Finds the problems of a cluster and its objects, for {@code lockstep status} and the console. */
@NullMarked
package io.lockstep.http.findings;

import org.jspecify.annotations.NullMarked;
