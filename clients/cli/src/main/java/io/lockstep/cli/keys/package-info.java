/** The commands that read, write, watch, import, export and revert keys. */
@NullMarked
package io.lockstep.cli.keys;

import org.jspecify.annotations.NullMarked;
