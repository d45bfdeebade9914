/** The commands for the nodes and sessions of ZooKeeper's clients. */
@NullMarked
package io.lockstep.cli.tree;

import org.jspecify.annotations.NullMarked;
