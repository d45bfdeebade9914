/** Sends backups to the clients of all protocols. */
@NullMarked
package io.lockstep.frontend.backup;

import org.jspecify.annotations.NullMarked;
