/** The clients of Lockstep, etcd and ZooKeeper. */
@NullMarked
package io.lockstep.bench.client;

import org.jspecify.annotations.NullMarked;
