/** The commands for administrators: status, members, backups and access. */
@NullMarked
package io.lockstep.cli.admin;

import org.jspecify.annotations.NullMarked;
