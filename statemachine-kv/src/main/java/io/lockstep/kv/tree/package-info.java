/** ZooKeeper's tree of nodes, their ACLs, and the sessions of its clients (ADR 42). */
@NullMarked
package io.lockstep.kv.tree;

import org.jspecify.annotations.NullMarked;
