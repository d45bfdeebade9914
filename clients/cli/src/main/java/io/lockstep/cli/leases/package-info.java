/** The commands that create, show, renew and end leases. */
@NullMarked
package io.lockstep.cli.leases;

import org.jspecify.annotations.NullMarked;
