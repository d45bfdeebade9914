/** The commands that read and write keys, leases and ids, and that list grants. */
@NullMarked
package io.lockstep.cli.data;

import org.jspecify.annotations.NullMarked;
