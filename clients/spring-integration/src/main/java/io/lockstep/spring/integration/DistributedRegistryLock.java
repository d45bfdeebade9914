package io.lockstep.spring.integration;

import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock with the interface that Spring Integration has from version 7 on. */
final class DistributedRegistryLock extends RegistryLock implements DistributedLock {
  DistributedRegistryLock(ThreadLocks locks, String name, Duration defaultTtl) {
    super(locks, name, defaultTtl);
  }
}
