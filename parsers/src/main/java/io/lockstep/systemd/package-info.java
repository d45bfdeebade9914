/** The conventions of systemd that a node and the command line share. It uses only the JDK. */
@NullMarked
package io.lockstep.systemd;

import org.jspecify.annotations.NullMarked;
