/** The reports that explain locks: problems, timelines and the longest waits. */
@NullMarked
package io.lockstep.http.reports;

import org.jspecify.annotations.NullMarked;
