package io.lockstep.system.clients;

import static io.lockstep.conformance.JavaDriverWay.ENDLESS;
import static io.lockstep.conformance.JavaDriverWay.FIXED;
import static io.lockstep.conformance.JavaDriverWay.NO_WAIT;
import static io.lockstep.conformance.JavaDriverWay.TIMED;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.LockstepException;
import io.lockstep.conformance.JavaDriver;
import io.lockstep.conformance.JavaDriverTask;
import io.lockstep.conformance.JavaDriverTask.Locking;
import io.lockstep.conformance.JavaDriverWay;
import io.lockstep.conformance.JavaDriverWays;
import io.lockstep.shedlock.JobLocks;
import io.lockstep.shedlock.LockstepLockProvider;
import io.lockstep.spring.integration.LockstepLockRegistry;
import io.lockstep.spring.integration.LockstepLockRegistry6;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Predicate;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.springframework.integration.support.locks.DistributedLock;

/** The driver of the Java client, with the ways of the adapters for Spring and ShedLock. */
public final class JavaDriverMain {
  private JavaDriverMain() {}

  public static void main(String[] arguments) throws IOException {
    List<JavaDriverWay> ways =
        List.of(
            registry(NO_WAIT, "tryLock()", task -> Lock::tryLock),
            registry(TIMED, "tryLock(long,TimeUnit)", task -> task::tryLock),
            registry(ENDLESS, "lock()", task -> JavaDriverTask.LOCK),
            registry(ENDLESS, "lockInterruptibly()", task -> JavaDriverTask.LOCK_INTERRUPTIBLY),
            registry(
                TIMED,
                "tryLock(Duration,Duration)",
                task -> lock -> ((DistributedLock) lock).tryLock(task.waitTime(), task.ttl())),
            registry(ENDLESS, "lock(Duration)", task -> lock -> lockWithTtl(lock, task.ttl())),
            registry6(NO_WAIT, "tryLock()", task -> Lock::tryLock),
            registry6(TIMED, "tryLock(long,TimeUnit)", task -> task::tryLock),
            registry6(ENDLESS, "lock()", task -> JavaDriverTask.LOCK),
            registry6(ENDLESS, "lockInterruptibly()", task -> JavaDriverTask.LOCK_INTERRUPTIBLY),
            JavaDriverWay.of(
                "lock",
                FIXED,
                "LockstepLockProvider.lock(LockConfiguration)",
                JavaDriverMain::runJob));
    List<Class<?>> adapters =
        List.of(
            LockstepLockRegistry.class, LockstepLockRegistry6.class, LockstepLockProvider.class);
    JavaDriver.serve(new JavaDriverWays(ways, adapters));
  }

  private static JavaDriverWay registry(
      Predicate<JsonNode> fits, String method, Function<JavaDriverTask, Locking> how) {
    return JavaDriverWay.of(
        "lock",
        fits,
        "LockstepLockRegistry.obtain(Object) DistributedLock." + method,
        task -> {
          var registry = new LockstepLockRegistry(task.lockstep(), "", task.ttl());
          Lock lock = registry.obtain(task.name());
          task.useLock(
              lock, how.apply(task), () -> registry.grant(task.name()), () -> unlock(lock));
        });
  }

  private static JavaDriverWay registry6(
      Predicate<JsonNode> fits, String method, Function<JavaDriverTask, Locking> how) {
    return JavaDriverWay.of(
        "lock",
        fits,
        "LockstepLockRegistry6.obtain(Object) Lock." + method,
        task -> {
          var registry = new LockstepLockRegistry6(task.lockstep(), "", task.ttl());
          Lock lock = registry.obtain(task.name());
          task.useLock(
              lock, how.apply(task), () -> registry.grant(task.name()), () -> unlock(lock));
        });
  }

  private static boolean lockWithTtl(Lock lock, Duration ttl) {
    ((DistributedLock) lock).lock(ttl);
    return true;
  }

  private static void unlock(Lock lock) {
    try {
      lock.unlock();
    } catch (ConcurrentModificationException e) {
      throw (LockstepException) e.getCause();
    }
  }

  private static void runJob(JavaDriverTask task) {
    var job = new LockConfiguration(Instant.now(), task.name(), task.ttl(), Duration.ZERO);
    try {
      SimpleLock lock = JavaDriverTask.orBusy(new LockstepLockProvider(task.lockstep()).lock(job));
      task.useFixed(JobLocks.token(task.name()), lock::unlock);
    } catch (LockException e) {
      throw (LockstepException) e.getCause();
    }
  }
}
