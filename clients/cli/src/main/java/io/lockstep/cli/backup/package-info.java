/** The commands that save, schedule, check and read backups. */
@NullMarked
package io.lockstep.cli.backup;

import org.jspecify.annotations.NullMarked;
