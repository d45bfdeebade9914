/** The due times of jobs, and their health. The rules of zones are used only here. */
@NullMarked
package io.lockstep.service.job;

import org.jspecify.annotations.NullMarked;
