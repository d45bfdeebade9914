package io.lockstep.example;

import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.shedlock.JobLocks;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A job that every instance schedules, and that only one of them runs. */
@Component
class ReportJob {
  private static final Logger LOG = LoggerFactory.getLogger(ReportJob.class);

  private final Lockstep lockstep;

  ReportJob(Lockstep lockstep) {
    this.lockstep = lockstep;
  }

  @Scheduled(cron = "${report.cron}")
  @SchedulerLock(
      name = "report",
      lockAtLeastFor = "${report.lock-at-least-for}",
      lockAtMostFor = "${report.lock-at-most-for}")
  public void run() throws InterruptedException {
    long token = JobLocks.token("report");
    LOG.info("Report {} started", token);
    Thread.sleep(1000); // The work.
    LOG.info("Report {} computed", token);
    try {
      // If this process was paused past lockAtMostFor, the cluster refuses the write.
      lockstep.kv().put("example/report", "report " + token, JobLocks.ifHeld("report"));
      LOG.info("Report {} stored", token);
    } catch (LockstepException e) {
      LOG.warn("Report {} failed: {}", token, e.code());
    }
  }
}
