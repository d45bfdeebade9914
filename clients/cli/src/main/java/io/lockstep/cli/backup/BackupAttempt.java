package io.lockstep.cli.backup;

import io.lockstep.cli.backup.BackupClaims.Claimed;
import io.lockstep.cli.backup.BackupFolder.Receipt;
import io.lockstep.cli.backup.BackupScheduler.Target;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiStream;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** One attempt at the backup of a period: downloads, verifies, uploads, prunes and reports. */
final class BackupAttempt {
  private final BackupHost host;
  private final Target target;
  private final Output output;
  private final Claimed claimed;
  private final Path directory;
  private final BackupFolder folder;
  private final Instant period;

  /**
   * The backups that revocations have caused. They have their own names and no share in {@code
   * --keep}, so that they replace no backup of a period.
   */
  private final BackupFolder revocations;

  private DiskReserve reserve;
  private long written;

  BackupAttempt(BackupHost host, BackupPlan plan, Target target, Output output, Claimed claimed) {
    this.host = host;
    this.target = target;
    this.output = output;
    this.claimed = claimed;
    this.directory = CallerBytes.path(target.directory());
    this.revocations = new BackupFolder(directory, plan.name() + ".revocation", claimed.cluster());
    if (claimed.isAfterRevocation()) {
      this.folder = revocations;
      this.period = claimed.time().truncatedTo(ChronoUnit.SECONDS);
    } else {
      this.folder = new BackupFolder(directory, plan.name(), claimed.cluster());
      this.period = plan.periodOf(claimed.time());
    }
    this.reserve = target.reserve();
  }

  /** Returns false if the folder shows that the backup of the period was complete before. */
  boolean run() throws InterruptedException {
    check();
    try {
      folder.prepare();
      Receipt earlier = folder.receiptOf(period);
      if (earlier != null && earlier.isComplete()) {
        report(earlier);
        return false;
      }
      // A killed scheduler or a lower --keep may have left more files than the disk has room for.
      prune();
      Receipt receipt = earlier != null && folder.isIntact(earlier) ? earlier : writeOrMakeRoom();
      try {
        upload(receipt);
      } finally {
        prune();
      }
      String place = report(receipt);
      output.result(
          Json.object()
              .put("state", "saved")
              .put("revision", receipt.revision())
              .put("place", place),
          "Saved revision " + receipt.revision() + " to " + place + ".");
      output.flush();
      return true;
    } catch (IOException | UncheckedIOException e) {
      throw ofFolder(e);
    }
  }

  /**
   * A command that moves files away leaves them here while it fails. Their upload either makes
   * room, or fails with the real cause of the full disk.
   */
  private Receipt writeOrMakeRoom() throws IOException, InterruptedException {
    try {
      return write();
    } catch (BackupObstacle noRoom) {
      boolean hasUploaded = false;
      for (Receipt receipt : folder.incomplete()) {
        if (folder.isIntact(receipt)) {
          upload(receipt);
          hasUploaded = true;
        }
      }
      if (!hasUploaded) {
        throw noRoom;
      }
      return write();
    }
  }

  private Receipt write() throws IOException, InterruptedException {
    written = 0;
    reserve = target.reserve().onDisk(host.hasNodeOnDiskOf(directory));
    reserve(0);
    Receipt receipt = folder.write(period, claimed.time(), this::download);
    if (!folder.isIntact(receipt)) {
      folder.delete(receipt);
      throw CommandException.refused(
          folder.nameOf(period) + " is damaged after it was written: check the disk");
    }
    return receipt;
  }

  private long download(BackupCheck.Sink out) throws IOException, InterruptedException {
    HttpApi api = host.client().http();
    try (ApiStream response = api.open(ApiRequest.get("/v1/backup"))) {
      String cluster = response.header(BackupClaims.CLUSTER_HEADER).orElse(claimed.cluster());
      if (!cluster.equals(claimed.cluster())) {
        throw CommandException.refused(
            "the endpoints belong to two clusters: give only those of one cluster");
      }
      BackupCheck.Sink checked =
          bytes -> {
            check();
            reserve(bytes.length);
            out.write(bytes);
          };
      BackupDownload body = new BackupDownload(response, api.settings().timeout());
      new BackupCheck(body, checked, "the response of " + response.endpoint()).run();
      return Long.parseLong(response.header("Lockstep-Revision").orElse("0"));
    }
  }

  private void reserve(int bytes) {
    reserve.requireRoom(host.spaceOf(directory), written, bytes, target.directory());
    written += bytes;
  }

  private void upload(Receipt receipt) throws IOException, InterruptedException {
    check();
    claimed.claim().begins("the upload command");
    target
        .upload()
        .run(host, target.directory() + "/" + folder.nameOf(receipt.period()), this::check);
    claimed.claim().begins(BackupClaim.WRITING);
    folder.complete(receipt);
  }

  private String report(Receipt receipt) {
    String place = target.place() + "/" + folder.nameOf(period);
    claimed.claim().check();
    claimed.claim().saved(receipt.revision(), receipt.time(), place);
    return place;
  }

  /** The new backup is good, also if an old one cannot be deleted. */
  private void prune() {
    try {
      if (target.retention().equals(Retention.ALL)) {
        folder.prune(Retention.ALL, period);
      } else if (claimed.isAfterRevocation()) {
        folder.prune(Retention.NEWEST, period);
      } else {
        folder.prune(target.retention(), period);
        Receipt own = folder.receiptOf(period);
        if (own != null && own.isComplete()) {
          revocations.deleteBefore(own.time());
        }
      }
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

  private void check() {
    BackupScheduler.checkNotStopped(host);
    claimed.claim().check();
  }
}
