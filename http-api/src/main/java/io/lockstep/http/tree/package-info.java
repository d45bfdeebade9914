/** Serves ZooKeeper's tree and its sessions under {@code /v1/tree}. */
@NullMarked
package io.lockstep.http.tree;

import org.jspecify.annotations.NullMarked;
