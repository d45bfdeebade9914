/**
 * The service without HTTP: submits commands, confirms reads, forwards requests to the leader, and
 * waits on behalf of clients. It is used through {@link io.lockstep.service.Coordinator}.
 *
 * <p>Each of these classes handles one kind of wait:
 *
 * <pre>
 * Class               waits for
 * Submission          the result of a command
 * LinearizableReads   a read round that confirms the state
 * RevisionWaits       a revision in this node's state
 * LatchWaits          an open latch
 * LockWaits           the grant of a lock, election or semaphore, while the client is connected
 * TicketWaits         the grant of a ticket with "keep", which is polled meanwhile
 * IdAllocator         the reservation of more ids of a sequence
 * MembershipRequests  a membership change or leadership transfer
 * </pre>
 *
 * <p>These classes support lock requests:
 *
 * <pre>
 * Class                does
 * GrantWaits           finds the waits that a newly published state may affect
 * ConfirmationReplies  reports to the log whether a waiter's client is connected
 * OrphanedAcquires     finds applied requests whose clients got "outcome unknown"
 * HandOverCoalescer    lets the commands of a lock hand-over share one commit
 * DisconnectReports    removes the waiters of a node whose process has ended
 * </pre>
 *
 * <p>{@code Sweeper} calls all unfinished waits periodically, so that they can time out or retry.
 */
@NullMarked
package io.lockstep.service;

import org.jspecify.annotations.NullMarked;
