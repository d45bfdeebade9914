/** Groups of shards, their workers, and each worker's share. */
@NullMarked
package io.lockstep.kv.shard;

import org.jspecify.annotations.NullMarked;
