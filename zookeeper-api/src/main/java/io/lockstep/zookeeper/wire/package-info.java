/** Reads and writes the frames of ZooKeeper's protocol. It has no state of a node and no I/O. */
@NullMarked
package io.lockstep.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
