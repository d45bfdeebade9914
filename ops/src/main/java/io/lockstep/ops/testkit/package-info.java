/** The controls that the test kits of all languages share. */
@NullMarked
package io.lockstep.ops.testkit;

import org.jspecify.annotations.NullMarked;
