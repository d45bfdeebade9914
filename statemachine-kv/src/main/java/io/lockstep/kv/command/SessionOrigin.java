package io.lockstep.kv.command;

/**
 * Where the connection of a session comes from. Each text has at most 256 bytes of UTF-8.
 *
 * @param address the client's address and port
 * @param member the id of the member that serves the connection
 */
public record SessionOrigin(String address, String member) {}
