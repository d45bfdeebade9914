package io.lockstep.kv.command;

/**
 * The grants of a lease at its renewal.
 *
 * @param held the number of locks, elections, semaphores and claims that the lease holds
 */
public record GrantReport(long held, LostGrants lost) {}
