package io.lockstep.example;

import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.spring.integration.LockstepLockRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Writes a plan every second while this instance is the leader. */
@Component
class Planner {
  private static final Logger LOG = LoggerFactory.getLogger(Planner.class);

  private final Lockstep lockstep;
  private final LockstepLockRegistry locks;
  private volatile @Nullable Grant leadership;

  Planner(Lockstep lockstep, LockstepLockRegistry locks) {
    this.lockstep = lockstep;
    this.locks = locks;
  }

  /** Spring calls this on the thread that holds the lock. */
  @EventListener(OnGrantedEvent.class)
  void begin() {
    Grant grant = locks.grant("planner");
    leadership = grant;
    LOG.info("Leadership {} granted", grant.token());
  }

  @EventListener(OnRevokedEvent.class)
  void end() {
    leadership = null;
    LOG.info("Leadership revoked");
  }

  @Scheduled(fixedDelay = 1000)
  void plan() {
    Grant grant = leadership;
    if (grant == null) {
      return;
    }
    try {
      lockstep.kv().put("example/plan", "plan " + grant.token(), Condition.ifHeld(grant));
    } catch (LockstepException e) {
      LOG.warn("Plan {} failed: {}", grant.token(), e.code());
    }
  }
}
