/**
 * The durable log. It stores records in segment files and recovers them when the node starts. Only
 * the log thread uses it.
 */
@NullMarked
package io.lockstep.raft.journal;

import org.jspecify.annotations.NullMarked;
