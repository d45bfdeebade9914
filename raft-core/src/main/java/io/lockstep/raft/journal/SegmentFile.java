package io.lockstep.raft.journal;

import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A segment in a file. Reads also see bytes that were written through a memory mapping of the file.
 */
public class SegmentFile implements Segment {
  private static final int REWRITE_BYTES = 1 << 20;

  private final long number;
  private final FileChannel channel;

  /** Creates a segment that owns {@code channel} and closes it in {@link #close}. */
  public SegmentFile(long number, FileChannel channel) {
    this.number = number;
    this.channel = channel;
  }

  @Override
  public long number() {
    return number;
  }

  @Override
  public long length() throws IOException {
    return channel.size();
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    int total = 0;
    while (target.hasRemaining()) {
      int read = channel.read(target, position + total);
      if (read < 0) {
        break;
      }
      total += read;
    }
    return total;
  }

  @Override
  public void rewrite(long from, long toExclusive) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(REWRITE_BYTES);
    long position = from;
    while (position < toExclusive) {
      bytes.clear().limit((int) Math.min(REWRITE_BYTES, toExclusive - position));
      int read = read(position, bytes);
      Disk.writeFully(channel, bytes.flip(), position);
      position += read;
    }
    channel.force(false);
  }

  /** Forces the file, including bytes that were written through a memory mapping. */
  public void force() throws IOException {
    channel.force(false);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
