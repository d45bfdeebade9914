package io.lockstep.frontend.server;

import io.lockstep.frontend.auth.FirstUserAdvice;
import io.lockstep.frontend.auth.Permissions;
import io.lockstep.frontend.auth.RefusedRequests;
import io.lockstep.frontend.auth.RemovedMembers;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.kv.KvView;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the access checks of all loops share. Each request has its own {@link
 * RequestIdentity}, {@link RequestAccess}, {@link RequestQuota}, {@link StreamAccess} and {@link
 * AuditRecord}.
 */
public final class AccessControl {
  private final Coordinator coordinator;
  private final Authenticator authenticator;
  private final PasswordWorkers passwordWorkers;
  private final Permissions permissions;
  private final RemovedMembers removedMembers;
  private final RefusedRequests refused = new RefusedRequests();
  private final FirstUserAdvice firstUserAdvice = new FirstUserAdvice();
  private final NodeQuotas quotas = new NodeQuotas();

  public AccessControl(
      Coordinator coordinator, AccessOptions options, PasswordWorkers passwordWorkers) {
    this.coordinator = coordinator;
    this.authenticator = new Authenticator(coordinator, options.tokens());
    this.removedMembers = new RemovedMembers(coordinator, options.removedMayJoin());
    this.permissions = new Permissions(coordinator);
    this.passwordWorkers = passwordWorkers;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  public Authenticator authenticator() {
    return authenticator;
  }

  public RemovedMembers removedMembers() {
    return removedMembers;
  }

  public Permissions permissions() {
    return permissions;
  }

  public PasswordWorkers passwordWorkers() {
    return passwordWorkers;
  }

  /** The requests that were refused, or would be refused if permissions were enforced. */
  public RefusedRequests refused() {
    return refused;
  }

  public FirstUserAdvice firstUserAdvice() {
    return firstUserAdvice;
  }

  public NodeQuotas quotas() {
    return quotas;
  }

  RecoveryStatus recovery() {
    return coordinator.recovery();
  }

  /** The current state of this node. */
  public KvView view() {
    return coordinator.view();
  }

  /** Whether the current state of this node enforces permissions, at least for some clients. */
  public boolean isEnforced() {
    return coordinator.view().access().mode().enforces();
  }

  /**
   * Whether a leader has confirmed this node's state since its start. Until then, the state may
   * lack users, tokens and permissions of any age. Call this before {@link #view}.
   */
  public boolean isConfirmed() {
    return coordinator.status().confirmedAtNanos() != RaftStatus.NEVER;
  }

  /** Runs {@code then} when this node has confirmed that its state is current. */
  void whenCurrent(Exchange exchange, Runnable then) {
    whenCurrent(exchange, then, () -> {});
  }

  private void whenCurrent(Exchange exchange, Runnable then, Runnable atLast) {
    coordinator.read(
        exchange.deadlineNanos(0),
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal refusal) {
            if (refusal != null) {
              throw new ProblemException(Problems.of(refusal));
            }
            then.run();
          }

          @Override
          protected void ended() {
            atLast.run();
          }
        });
  }

  /** Holds back the body, confirms that this node's state is current, and runs {@code then}. */
  public void whenCurrentBeforeBody(Exchange exchange, Runnable then) {
    whenCurrent(exchange, then, exchange::resumeBody);
    exchange.pauseBody(); // Not earlier, because an invalid timeout throws.
  }
}
