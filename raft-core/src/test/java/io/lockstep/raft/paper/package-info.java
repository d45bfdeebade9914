/**
 * Tests a single node, one rule at a time. Most rules are sentences of the Raft thesis. The tests
 * play the node's peers.
 */
@NullMarked
package io.lockstep.raft.paper;

import org.jspecify.annotations.NullMarked;
