/** The recent runs of scheduled jobs. They serve only reports. */
@NullMarked
package io.lockstep.kv.job;

import org.jspecify.annotations.NullMarked;
