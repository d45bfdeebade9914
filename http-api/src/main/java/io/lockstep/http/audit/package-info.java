/** The audit log, and the parts of its lines. */
@NullMarked
package io.lockstep.http.audit;

import org.jspecify.annotations.NullMarked;
