package io.lockstep.system.clients.spring;

import io.lockstep.client.Condition;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import io.lockstep.spring.integration.LockstepLockRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import org.awaitility.Awaitility;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The application of {@link GracefulStopIT}. Its last jobs end only during the shutdown. */
@EnableScheduling
@ImportAutoConfiguration({
  LockstepAutoConfiguration.class,
  TaskExecutionAutoConfiguration.class,
  TaskSchedulingAutoConfiguration.class
})
public final class JobsMain {
  private static final Duration WAIT = Duration.ofMinutes(2);

  public static void main(String[] arguments) throws Exception {
    ApplicationContext context = SpringApplication.run(JobsMain.class, arguments);
    // The beans are lazy. Spring would close the client first, because it is the last one.
    ExecutorService tasks = context.getBean(ThreadPoolTaskExecutor.class).getThreadPoolExecutor();
    ExecutorService scheduler =
        context.getBean(ThreadPoolTaskScheduler.class).getScheduledExecutor();
    Lockstep client = context.getBean(Lockstep.class);
    LockstepLockRegistry registry = context.getBean(LockstepLockRegistry.class);
    LockBuilder lock = client.lock("stop/run");

    Callable<Long> count =
        () ->
            lock.call(
                WAIT,
                _ -> {
                  int before =
                      client
                          .kv()
                          .get("stop/count")
                          .map(key -> Integer.parseInt(key.text()))
                          .orElse(0);
                  return client.kv().put("stop/count", "" + (before + 1));
                });
    tasks.invokeAll(Collections.nCopies(40, count));

    var _ = tasks.submit(() -> lock.call(WAIT, grant -> finishLate(client, grant, tasks)));
    var _ =
        scheduler.submit(() -> {
          registry.obtain("stop/registry").lock();
          try {
            return finishLate(client, registry.grant("stop/registry"), scheduler);
          } finally {
            registry.obtain("stop/registry").unlock();
          }
        });
  }

  private static long finishLate(Lockstep client, Grant grant, ExecutorService executor)
      throws InterruptedException {
    System.out.println("job started");
    Awaitility.await().atMost(WAIT).until(executor::isShutdown);
    CountDownLatch news = new CountDownLatch(1);
    grant.onRenewed(news::countDown);
    grant.onLost(news::countDown);
    news.await();
    return client.kv().put(grant.name(), "finished", Condition.ifHeld(grant));
  }
}
