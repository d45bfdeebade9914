/**
 * Cores with an in-memory disk, state machine and network, driven by a test, a script or a random
 * seed.
 */
@NullMarked
package io.lockstep.raft.script;

import org.jspecify.annotations.NullMarked;
