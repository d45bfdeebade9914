package io.lockstep.client;

import io.lockstep.client.internal.Guard;
import io.lockstep.client.internal.RequestOption;

/**
 * A condition of a write. The cluster checks it when it applies the write. If it does not hold, the
 * call changes nothing and throws a {@link LockstepException} with the status 412.
 *
 * <p>A write can have several conditions on grants, and one on its key. Do not implement this
 * interface.
 */
public interface Condition extends PutOption {
  /**
   * The cluster still counts this grant as held. Else the code is {@code stale-token}, and the
   * grant is {@link Grant.State#LOST} at once, unless it is a shard.
   */
  static Condition ifHeld(Grant grant) {
    return Guard.conditionOf(grant);
  }

  /** The key has this {@link KeyValue#modRevision}. Else the code is {@code revision-mismatch}. */
  static Condition ifRevision(long modRevision) {
    return RequestOption.parameter("if_revision", modRevision);
  }

  /** The key does not exist. Else the code is {@code key-exists}. */
  static Condition ifAbsent() {
    return RequestOption.header("If-None-Match", "*");
  }

  /** The key exists. Else the code is {@code key-missing}. */
  static Condition ifPresent() {
    return RequestOption.header("If-Match", "*");
  }

  /** The lock is held under this token. Else the code is {@code stale-token}. */
  static Condition ifLock(String name, long token) {
    return new Guard(Grant.Kind.LOCK, name, token, null).condition();
  }

  /** The election's leader has this token. Else the code is {@code stale-token}. */
  static Condition ifLeader(String election, long token) {
    return new Guard(Grant.Kind.ELECTION, election, token, null).condition();
  }

  /** A holder of the semaphore has this token. Else the code is {@code stale-token}. */
  static Condition ifPermit(String semaphore, long token) {
    return new Guard(Grant.Kind.SEMAPHORE, semaphore, token, null).condition();
  }

  /** The running claim of this name has this token. Else the code is {@code stale-token}. */
  static Condition ifClaim(String name, long token) {
    return new Guard(Grant.Kind.ONCE, name, token, null).condition();
  }

  /** The owner of this shard has this token. Else the code is {@code stale-token}. */
  static Condition ifShard(String group, int number, long token) {
    return new Guard(Grant.Kind.SHARD, group + "/" + number, token, null).condition();
  }
}
