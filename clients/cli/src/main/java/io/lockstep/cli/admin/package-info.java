/** The commands for administrators: status, members, limits, quotas and access. */
@NullMarked
package io.lockstep.cli.admin;

import org.jspecify.annotations.NullMarked;
