/** The meter for the work of a log entry. */
@NullMarked
package io.lockstep.kv.work;

import org.jspecify.annotations.NullMarked;
