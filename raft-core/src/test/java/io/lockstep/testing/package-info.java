/** Annotations for the tests of all modules. */
@NullMarked
package io.lockstep.testing;

import org.jspecify.annotations.NullMarked;
