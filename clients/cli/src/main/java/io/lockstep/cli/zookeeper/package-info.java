/** The move from ZooKeeper: {@code lockstep import-zookeeper}. */
@NullMarked
package io.lockstep.cli.zookeeper;

import org.jspecify.annotations.NullMarked;
