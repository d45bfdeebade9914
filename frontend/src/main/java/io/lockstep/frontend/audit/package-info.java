/** The audit log, and the parts of its lines. */
@NullMarked
package io.lockstep.frontend.audit;

import org.jspecify.annotations.NullMarked;
