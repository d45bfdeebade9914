/** Serves ZooKeeper's protocol from the tree. */
@NullMarked
package io.lockstep.zookeeper;

import org.jspecify.annotations.NullMarked;
