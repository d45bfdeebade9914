package io.lockstep.cli.admin;

import io.lockstep.cli.admin.BackupClaims.Claimed;
import io.lockstep.cli.admin.BackupClaims.NotClaimed;
import io.lockstep.cli.admin.BackupFolder.Receipt;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiStream;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Takes the backups of one schedule: claims, downloads, verifies, uploads, prunes and reports. */
final class BackupScheduler {
  /** After these attempts the scheduler gives up its claim, so that another machine can try. */
  private static final int ATTEMPTS = 3;

  private static final Duration PAUSE_MIN = Duration.ofMillis(50);

  /** A scheduler asks again after this time, because a clock may jump or a cluster be replaced. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private static final Duration PAUSE_IF_UNREACHABLE = Duration.ofSeconds(5);

  /**
   * Where the backups go.
   *
   * @param directory an absolute path, as the caller's bytes
   * @param place the folder as the cluster shows it
   */
  record Target(String directory, String place, BackupUpload upload, Retention retention) {}

  private final Lockstep lockstep;
  private final BackupPlan plan;
  private final Target target;
  private final Output output;
  private final BackupClaims claims;
  private final CountDownLatch stopped = new CountDownLatch(1);

  BackupScheduler(Lockstep lockstep, BackupPlan plan, Target target, Output output) {
    this.lockstep = lockstep;
    this.plan = plan;
    this.target = target;
    this.output = output;
    this.claims = new BackupClaims(lockstep, plan, output);
  }

  /** Makes the scheduler stop its work and give up its claim. Callable from any thread. */
  void stop() {
    stopped.countDown();
  }

  /** Returns when the period has its backup, and throws if this scheduler cannot take it. */
  void runOnce() throws InterruptedException {
    while (true) {
      BackupClaims.Answer answer = claims.claim();
      if (answer instanceof Claimed claimed) {
        if (!take(claimed)) {
          reportDone();
        }
        return;
      }
      NotClaimed other = (NotClaimed) answer;
      if (other.isDone()) {
        reportDone();
        return;
      }
      pause(Collections.min(List.of(other.pause(), Duration.ofSeconds(1))));
      checkNotStopped();
    }
  }

  private void reportDone() {
    output.result(Json.object().put("state", "done"), "This period has its backup already.");
  }

  /** Runs until {@link #stop}. Throws if the cluster refuses the claim for good. */
  void runUntilStopped() throws InterruptedException {
    while (stopped.getCount() > 0) {
      pause(step());
    }
  }

  /** Takes a backup if one is due, and returns the time until the next step. */
  private Duration step() throws InterruptedException {
    Duration afterFailure = plan.every().dividedBy(4);
    BackupClaims.Answer answer;
    try {
      answer = claims.claim();
    } catch (LockstepException e) {
      CommandException failure = Failures.of(e);
      if (failure.status() != ExitStatus.UNREACHABLE && failure.status() != ExitStatus.BUSY) {
        throw failure;
      }
      output.warn("cannot claim the period, and will try again: " + failure.getMessage());
      return Collections.min(List.of(afterFailure, PAUSE_IF_UNREACHABLE));
    }
    if (!(answer instanceof Claimed claimed)) {
      return ((NotClaimed) answer).pause();
    }
    long start = System.nanoTime();
    try {
      take(claimed);
      return plan.untilNextPeriod(claimed.time()).minusNanos(System.nanoTime() - start);
    } catch (CommandException e) {
      output.warn(String.valueOf(e.getMessage()));
      return afterFailure;
    }
  }

  /** Returns false if the folder shows that the backup of the period was complete before. */
  private boolean take(Claimed claimed) throws InterruptedException {
    try (BackupClaim claim = claimed.claim()) {
      for (int attempt = 1; ; attempt++) {
        CommandException failure;
        try {
          return attempt(claimed);
        } catch (CommandException e) {
          failure = e;
        } catch (LockstepException e) {
          failure = Failures.of(e);
        } catch (IOException | UncheckedIOException e) {
          failure = ofFolder(e);
        }
        boolean retries =
            attempt < ATTEMPTS && failure.status() != ExitStatus.LOST && stopped.getCount() > 0;
        String message = "the backup has failed: " + failure.getMessage();
        try {
          claim.failed(String.valueOf(failure.getMessage()), retries);
        } catch (LockstepException e) {
          output.warn("the cluster has not recorded the failure (" + e.code() + ")");
        }
        if (!retries) {
          throw new CommandException(failure.status(), message);
        }
        output.warn(message + ". Trying again");
        pause(Collections.min(List.of(plan.every().dividedBy(20), Duration.ofSeconds(attempt))));
      }
    }
  }

  private boolean attempt(Claimed claimed) throws IOException, InterruptedException {
    Runnable check =
        () -> {
          checkNotStopped();
          claimed.claim().check();
        };
    check.run();
    BackupFolder folder =
        new BackupFolder(CallerBytes.path(target.directory()), plan.name(), claimed.cluster());
    folder.prepare();
    Instant period = plan.periodOf(claimed.time());
    String name = folder.nameOf(period);
    Receipt receipt = folder.receiptOf(period);
    boolean wasComplete = receipt != null && receipt.isComplete();
    if (receipt == null || (!wasComplete && !folder.isIntact(receipt))) {
      receipt = folder.write(period, claimed.time(), out -> download(claimed, out, check));
      if (!folder.isIntact(receipt)) {
        throw CommandException.refused(name + " is damaged after it was written: check the disk");
      }
    }
    if (!wasComplete) {
      check.run();
      target.upload().run(target.directory() + "/" + name, check);
      folder.complete(receipt);
      claimed.claim().check();
      prune(folder, receipt);
    }
    String place = target.place() + "/" + name;
    claimed.claim().saved(receipt.revision(), receipt.time(), place);
    if (!wasComplete) {
      output.result(
          Json.object()
              .put("state", "saved")
              .put("revision", receipt.revision())
              .put("place", place),
          "Saved revision " + receipt.revision() + " to " + place + ".");
      output.flush();
    }
    return !wasComplete;
  }

  private long download(Claimed claimed, BackupCheck.Sink out, Runnable check)
      throws IOException, InterruptedException {
    try (ApiStream response = lockstep.http().open(ApiRequest.get("/v1/backup"))) {
      String cluster = response.header(BackupClaims.CLUSTER_HEADER).orElse(claimed.cluster());
      if (!cluster.equals(claimed.cluster())) {
        throw CommandException.refused(
            "the endpoints belong to two clusters: give only those of one cluster");
      }
      BackupCheck.Sink checked =
          bytes -> {
            check.run();
            out.write(bytes);
          };
      BackupDownload body = new BackupDownload(response, lockstep.http().settings().timeout());
      new BackupCheck(body, checked, "the response of " + response.endpoint()).run();
      return Long.parseLong(response.header("Lockstep-Revision").orElse("0"));
    }
  }

  /** The new backup is good, also if an old one cannot be deleted. */
  private void prune(BackupFolder folder, Receipt current) {
    try {
      folder.prune(target.retention(), current);
    } catch (IOException | UncheckedIOException e) {
      output.warn("old backups were not deleted: " + ofFolder(e).getMessage());
    }
  }

  private CommandException ofFolder(Exception failure) {
    return CommandException.refused(
        "cannot use "
            + target.directory()
            + ", check its free space, owner and mode: "
            + (failure instanceof AccessDeniedException ? "permission denied for " : "")
            + failure.getMessage());
  }

  private void checkNotStopped() {
    if (stopped.getCount() == 0) {
      throw CommandException.refused("a signal has stopped the scheduler");
    }
  }

  private void pause(Duration wanted) throws InterruptedException {
    long millis = Math.max(PAUSE_MIN.toMillis(), Math.min(wanted.toMillis(), PAUSE_MAX.toMillis()));
    stopped.await(millis, TimeUnit.MILLISECONDS);
  }
}
