/**
 * The connections, sessions and watches of one event loop. It uses no socket, thread or real clock,
 * so the simulator can run it.
 */
@NullMarked
package io.lockstep.zookeeper.session;

import org.jspecify.annotations.NullMarked;
