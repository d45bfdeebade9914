package io.lockstep.zookeeper.session;

import io.lockstep.frontend.connection.UnsentLimit;
import io.lockstep.frontend.server.RequestMemory;
import io.lockstep.service.Coordinator;
import io.lockstep.zookeeper.access.PortAccess;

/**
 * The objects that the connections of all loops share.
 *
 * @param memory limits the requests that wait, and the watches
 * @param unsent limits the replies and events that wait
 */
public record SessionParts(
    Coordinator coordinator,
    PortAccess access,
    SessionTimeouts timeouts,
    RequestMemory memory,
    UnsentLimit unsent,
    ProtocolStats stats,
    ProcessFigures process,
    SessionRules rules) {}
