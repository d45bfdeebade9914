/** Points in the past and lists of changes, for every subject, and {@code lockstep compact}. */
@NullMarked
package io.lockstep.cli.history;

import org.jspecify.annotations.NullMarked;
