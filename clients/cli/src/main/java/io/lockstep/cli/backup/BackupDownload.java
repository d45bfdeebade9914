package io.lockstep.cli.backup;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;

/** The body of a backup as a stream. A broken connection ends the command. */
final class BackupDownload extends InputStream {
  private final ApiStream response;
  private final Duration silence;
  private ByteBuffer unread = ByteBuffer.allocate(0);

  BackupDownload(ApiStream response, Duration silence) {
    this.response = response;
    this.silence = silence;
  }

  @Override
  public int read() throws IOException {
    return fill() ? unread.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, unread.remaining());
    unread.get(target, offset, count);
    return count;
  }

  @Override
  public void close() {
    response.close();
  }

  private boolean fill() throws IOException {
    try {
      while (!unread.hasRemaining()) {
        byte[] bytes = response.read(silence);
        if (bytes == null) {
          return false;
        }
        unread = ByteBuffer.wrap(bytes);
      }
      return true;
    } catch (IOException e) {
      throw new CommandException(
          ExitStatus.UNREACHABLE,
          "the download from " + response.endpoint() + " broke off: run the command again");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the download was interrupted", e);
    }
  }
}
