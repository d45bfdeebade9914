/** Starts Lockstep nodes for JUnit 5 tests. */
@NullMarked
package io.lockstep.junit;

import org.jspecify.annotations.NullMarked;
