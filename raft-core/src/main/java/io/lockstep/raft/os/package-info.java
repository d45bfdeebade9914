/** Asks the operating system what the JDK cannot tell, such as the owner of a socket. */
@NullMarked
package io.lockstep.raft.os;

import org.jspecify.annotations.NullMarked;
