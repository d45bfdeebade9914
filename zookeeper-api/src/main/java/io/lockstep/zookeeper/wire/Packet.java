package io.lockstep.zookeeper.wire;

/**
 * A parsed frame of a session.
 *
 * @param xid the number that the reply repeats
 * @param items the steps, paths and entries of ACLs in the request, for an estimate of its memory
 */
public record Packet(int xid, OpCode operation, ClientRequest request, int items) {}
