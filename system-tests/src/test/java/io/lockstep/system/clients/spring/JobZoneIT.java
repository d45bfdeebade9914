package io.lockstep.system.clients.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import java.util.TimeZone;
import java.util.UUID;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** A bean changes the JVM's zone during the start. */
@ExtendWith(LockstepExtension.class)
@Isolated
@Timeout(300)
class JobZoneIT {
  private final TimeZone original = TimeZone.getDefault();

  @AfterEach
  void restoreZone() {
    TimeZone.setDefault(original);
  }

  /** A row has the beans in the order of their creation. */
  @ParameterizedTest
  @CsvSource({
    "job zone scheduler, '', Asia/Tokyo",
    "scheduler zone job, '', UTC",
    "job zone, '', Asia/Tokyo",
    "other zone taskScheduler job, '', Asia/Tokyo",
    "other zone taskScheduler job, other, UTC",
    "other zone configurer job, '', Asia/Tokyo"
  })
  void scheduleHasTheZoneByWhichSpringStartsTheJob(
      String beans, String scheduler, String zone, LockstepNode node, Lockstep client) {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    String prefix = UUID.randomUUID() + "/";
    ApplicationContextRunner runner = runner(node, prefix, scheduler);
    for (String name : beans.split(" ", -1)) {
      runner =
          switch (name) {
            case "job" -> runner.withBean(name, Job.class);
            case "zone" -> runner.withBean(name, Tokyo.class);
            case "configurer" -> runner.withBean(name, OwnScheduler.class);
            default ->
                runner.withBean(name, ThreadPoolTaskScheduler.class, ThreadPoolTaskScheduler::new);
          };
    }

    runner.run(context -> {
      context.getBean(Job.class).report();

      Json job = client.http().call(ApiRequest.get("/v1/jobs/" + prefix + "report")).json();
      ScheduledTask task =
          context.getBean(ScheduledTaskHolder.class).getScheduledTasks().iterator().next();
      Duration difference =
          Duration.between(
              OffsetDateTime.parse(job.text("next_due")).toInstant(),
              Objects.requireNonNull(task.nextExecution()));
      assertEquals(zone, job.get("schedule").text("zone"));
      assertEquals(0, difference.toHours());
    });
  }

  @Test
  void jobRunsWithTheJvmsZoneIfTheSchedulerIsAMock(LockstepNode node, Lockstep client) {
    TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
    String prefix = UUID.randomUUID() + "/";
    TaskScheduler mock =
        (TaskScheduler)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TaskScheduler.class},
                (proxy, method, arguments) ->
                    method.getDeclaringClass() == Object.class
                        ? method.invoke(prefix, arguments)
                        : null);

    runner(node, prefix, "")
        .withBean("taskScheduler", TaskScheduler.class, () -> mock)
        .withBean(Job.class)
        .run(context -> {
          context.getBean(Job.class).report();

          Json job = client.http().call(ApiRequest.get("/v1/jobs/" + prefix + "report")).json();
          assertEquals("Asia/Tokyo", job.get("schedule").text("zone"));
        });
  }

  private static ApplicationContextRunner runner(
      LockstepNode node, String prefix, String scheduler) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LockstepAutoConfiguration.class))
        .withUserConfiguration(JobReportsIT.Locking.class, JobReportsIT.Scheduling.class)
        .withPropertyValues(
            "lockstep.endpoints=" + node.endpoint(),
            "lockstep.timeout=1m",
            "lockstep.lock-prefix=" + prefix,
            "job.scheduler=" + scheduler);
  }

  static final class Tokyo {
    Tokyo() {
      TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
    }
  }

  static final class OwnScheduler implements SchedulingConfigurer, AutoCloseable {
    private final ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
      scheduler.initialize();
      registrar.setTaskScheduler(scheduler);
    }

    @Override
    public void close() {
      scheduler.shutdown();
    }
  }

  static class Job {
    @Scheduled(cron = "0 0 3 29 2 *", scheduler = "${job.scheduler}")
    @SchedulerLock(name = "report")
    public void report() {}
  }
}
