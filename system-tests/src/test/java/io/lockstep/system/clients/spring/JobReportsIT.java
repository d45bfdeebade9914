package io.lockstep.system.clients.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.spring.boot.LockstepAutoConfiguration;
import io.lockstep.system.harness.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The results and schedules that the starter reports. The tests call the jobs themselves. */
@ExtendWith(LockstepExtension.class)
@Timeout(300)
class JobReportsIT {
  private static final String LEAP_DAY = "0 0 3 29 2 *";

  private final String prefix = UUID.randomUUID() + "/";
  private final LockstepNode node;
  private final Lockstep client;
  private final ApplicationContextRunner withoutScheduling;
  private final ApplicationContextRunner runner;

  JobReportsIT(LockstepNode node, Lockstep client) {
    this.node = node;
    this.client = client;
    this.withoutScheduling =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LockstepAutoConfiguration.class))
            .withUserConfiguration(Locking.class, Jobs.class)
            .withPropertyValues(
                "lockstep.endpoints=" + node.endpoint(),
                "lockstep.timeout=1m",
                "lockstep.lock-prefix=" + prefix,
                "job.cron=" + LEAP_DAY);
    this.runner = withoutScheduling.withUserConfiguration(Scheduling.class);
  }

  private Json job(String name) {
    return client.http().call(ApiRequest.get("/v1/jobs/" + prefix + name)).json();
  }

  private static long calls(ApplicationContext context) {
    return context.getBean(Lockstep.class).statistics().calls();
  }

  @Test
  void failureHasTheTypeOfItsExceptionAndEndsWithTheNextSuccess() {
    runner.run(context -> {
      Jobs jobs = context.getBean(Jobs.class);
      assertThrows(IllegalStateException.class, () -> jobs.call(Jobs::fail));

      assertEquals("failing", job("call").text("state"));
      assertEquals("IllegalStateException", job("call").get("run").text("result_detail"));
      assertFalse(job("call").toString().contains("secret"));
      assertEquals(2, calls(context));

      jobs.call(() -> Thread.currentThread().interrupt());

      assertTrue(Thread.interrupted());
      assertEquals("ok", job("call").text("state"));
    });
  }

  @Test
  void failureOfAnInnerJobStaysWithItsLockAndKeepsLockAtLeastFor() {
    runner.run(context -> {
      Jobs jobs = context.getBean(Jobs.class);
      jobs.call(() -> assertThrows(IllegalStateException.class, jobs::inner));
      jobs.inner();

      assertEquals("ok", job("call").text("state"));
      assertEquals("failing", job("inner").text("state"));
      assertEquals(1, job("inner").list("runs").size());
    });
  }

  @Test
  void jobThatHasLostItsLockOrReturnsAFutureReportsNoSuccess() {
    runner.run(context -> {
      Jobs jobs = context.getBean(Jobs.class);
      String target = "/v1/locks/" + prefix + "call";
      jobs.call(() ->
          client
              .http()
              .call(ApiRequest.delete(target).query("force", true).query("reason", "test")));
      assertFalse(jobs.future().isDone());

      assertEquals("forced", job("call").get("run").text("result"));
      assertEquals("unknown", job("future").text("state"));
    });
  }

  @ParameterizedTest
  @CsvSource({"Asia/Kolkata", "''"})
  void scheduleHasTheValuesOfItsPlaceholdersOrTheDefaultZone(String zone) {
    runner
        .withPropertyValues("job.zone=" + zone)
        .run(context -> {
          context.getBean(Jobs.class).report();

          Json schedule = job("report").get("schedule");
          assertEquals(LEAP_DAY, schedule.text("cron"));
          assertEquals(
              zone.isEmpty() ? ZoneId.systemDefault().getId() : zone, schedule.text("zone"));
        });
  }

  @Test
  void jobThatCanOmitDueTimesOrRunAtOthersHasNoSchedule() {
    runner
        .withPropertyValues("job.cron=-")
        .run(context -> {
          Jobs jobs = context.getBean(Jobs.class);
          jobs.report();
          jobs.twice();
          jobs.shared();
          jobs.skipping();

          for (String name : List.of("report", "twice", "shared", "skipping")) {
            assertFalse(job(name).has("schedule"), name);
          }
        });
  }

  @Test
  void applicationThatSchedulesNothingStatesNoSchedule() {
    withoutScheduling.run(context -> context.getBean(Jobs.class).report());

    assertFalse(job("report").has("schedule"));
  }

  @Test
  void graceComesFromItsPropertyAndAWrongOneStopsTheStart() {
    runner
        .withPropertyValues("lockstep.job-grace=2h")
        .run(context -> context.getBean(Jobs.class).report());
    assertEquals(7_200_000, job("report").get("schedule").number("grace_ms"));

    runner
        .withPropertyValues("lockstep.job-grace=8d")
        .run(context -> {
          String failure = String.valueOf(context.getStartupFailure());
          assertTrue(failure.contains("lockstep.job-grace is not valid"), failure);
        });
  }

  @Test
  void replicaThatDoesNotScheduleTheJobLeavesItsSchedule() {
    runner.run(context -> context.getBean(Jobs.class).report());
    runner.withPropertyValues("job.cron=-").run(context -> context.getBean(Jobs.class).report());

    assertEquals(LEAP_DAY, job("report").get("schedule").text("cron"));
  }

  @Test
  void propertyTurnsBothReportsOffAndWithdrawsTheSchedule() {
    runner.run(context -> context.getBean(Jobs.class).report());
    assertTrue(job("report").has("schedule"));

    runner
        .withPropertyValues("lockstep.report-jobs=off")
        .run(context -> context.getBean(Jobs.class).report());

    assertFalse(job("report").has("schedule"));
    assertEquals("unknown", job("report").text("state"));
  }

  @ParameterizedTest
  @CsvSource({"400, bad-field", "422, not-allowed"})
  void jobRunsWithoutARefusedScheduleAndStatesItAgainMuchLater(int status, String code)
      throws IOException {
    AtomicInteger refusals = new AtomicInteger();
    HttpServer proxy = proxyThatRefusesSchedules(status, code, refusals);
    try {
      runner
          .withPropertyValues("lockstep.endpoints=127.0.0.1:" + proxy.getAddress().getPort())
          .run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            jobs.report();
            jobs.report();
            assertEquals(2, jobs.reports());
            assertEquals(1, refusals.get());
            if (status == 422) {
              for (int i = 0; i < 100; i++) {
                jobs.report();
              }
              assertEquals(2, refusals.get());
            }
          });
    } finally {
      proxy.stop(0);
    }
  }

  private HttpServer proxyThatRefusesSchedules(int status, String code, AtomicInteger refusals)
      throws IOException {
    HttpHandler handler =
        exchange -> {
          try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.getResponseHeaders().set("Lockstep-Node", "n1");
            if (body.contains("\"cron\"")) {
              refusals.incrementAndGet();
              exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
              exchange.sendResponseHeaders(status, 0);
              exchange.getResponseBody().write("{\"code\":\"%s\"}".formatted(code).getBytes(UTF_8));
              return;
            }
            URI uri = URI.create(node.endpoint() + exchange.getRequestURI().toString());
            Http.Answer answer =
                Http.send(exchange.getRequestMethod(), uri, body, Duration.ofMinutes(1));
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
          }
        };
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", handler);
    server.start();
    return server;
  }

  @EnableSchedulerLock(defaultLockAtMostFor = "1h")
  static final class Locking {}

  @EnableScheduling
  static final class Scheduling {}

  static class Jobs {
    private final AtomicInteger reports = new AtomicInteger();

    static void fail() {
      throw new IllegalStateException("secret");
    }

    public int reports() {
      return reports.get();
    }

    @SchedulerLock(name = "call")
    public void call(Runnable work) {
      work.run();
    }

    @SchedulerLock(name = "inner", lockAtLeastFor = "1h")
    public void inner() {
      fail();
    }

    @SchedulerLock(name = "future")
    public CompletableFuture<String> future() {
      return new CompletableFuture<>();
    }

    @Scheduled(cron = "${job.cron}", zone = "${job.zone:}")
    @SchedulerLock(name = "${job.name:report}")
    public void report() {
      reports.incrementAndGet();
    }

    @Scheduled(cron = LEAP_DAY)
    @Scheduled(cron = "0 0 4 29 2 *")
    @SchedulerLock(name = "twice")
    public void twice() {}

    @Scheduled(cron = LEAP_DAY)
    @SchedulerLock(name = "shared")
    public void shared() {}

    @Scheduled(cron = "0 0 4 29 2 *")
    @SchedulerLock(name = "shared")
    public void alsoShared() {}

    @Scheduled(cron = "0 0,30 3 29 2 *")
    @SchedulerLock(name = "skipping", lockAtLeastFor = "30m")
    public void skipping() {}
  }
}
