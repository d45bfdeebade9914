/** Logins, roles, quotas and the audit log for the clients of ZooKeeper's protocol. */
@NullMarked
package io.lockstep.zookeeper.access;

import org.jspecify.annotations.NullMarked;
