package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Downloads backups. */
final class Backups {
  private Backups() {}

  static long save(Api api, Path file) throws IOException, InterruptedException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw new IOException(file + " is not a regular file. Give a file, or use a stream.");
    }
    Path partial = Files.createTempFile(folder, ".lockstep-backup", ".partial");
    try {
      long revision;
      try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
        revision = download(api, Channels.newOutputStream(channel));
        channel.force(true);
      } catch (ClosedByInterruptException e) {
        Thread.interrupted();
        throw new InterruptedException("The backup was interrupted.");
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      return revision;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  static long download(Api api, OutputStream out) throws IOException, InterruptedException {
    Duration silence = api.settings().timeout();
    try (ResponseStream response = api.open(Request.get("/v1/backup"))) {
      String revision = response.header("Lockstep-Revision").orElse("");
      if (!revision.matches("[0-9]{1,18}")) {
        throw new LockstepException(
            "bad-response",
            Outcome.NOT_APPLIED,
            response.endpoint()
                + " did not send the revision of the backup. Check that it is a Lockstep"
                + " node, and that no proxy hides the header Lockstep-Revision.");
      }
      for (byte[] bytes = response.read(silence); bytes != null; bytes = response.read(silence)) {
        out.write(bytes);
      }
      out.flush();
      return Long.parseLong(revision);
    }
  }
}
