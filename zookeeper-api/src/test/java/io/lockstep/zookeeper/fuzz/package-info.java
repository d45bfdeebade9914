/** The fuzz targets for ZooKeeper's protocol, and the entry points of {@code bin/lockstep-fuzz}. */
@NullMarked
package io.lockstep.zookeeper.fuzz;

import org.jspecify.annotations.NullMarked;
