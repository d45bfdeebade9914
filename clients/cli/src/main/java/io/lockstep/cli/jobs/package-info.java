/** The commands that show, pause and repair scheduled jobs. */
@NullMarked
package io.lockstep.cli.jobs;

import org.jspecify.annotations.NullMarked;
