package io.lockstep.ops.config;

import io.lockstep.zookeeper.session.SessionTimeouts;

/** The port for ZooKeeper's clients. */
public record ZooKeeperPort(Address address, SessionTimeouts timeouts) {}
