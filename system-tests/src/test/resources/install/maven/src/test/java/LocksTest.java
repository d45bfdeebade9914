import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.shedlock.LockstepLockProvider;
import io.lockstep.spring.integration.LockstepLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The extension starts the server that is on the PATH. */
@ExtendWith(LockstepExtension.class)
class LocksTest {
  @Test
  void shedLockGrantsALockOnce(Lockstep client) {
    var provider = new LockstepLockProvider(client);
    var job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
    assertTrue(provider.lock(job).isPresent());
    assertTrue(provider.lock(job).isEmpty());
  }

  @Test
  void springIntegrationGrantsALock(Lockstep client) {
    Lock lock = new LockstepLockRegistry(client).obtain("report");
    assertTrue(lock.tryLock());
    lock.unlock();
  }
}
