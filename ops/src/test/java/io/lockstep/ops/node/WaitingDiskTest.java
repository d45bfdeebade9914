package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.NodeConfig.Journal;
import io.lockstep.raft.HardState;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.storage.DataDirectory;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingDiskTest {
  private static final String NO_DESCRIPTOR = "Too many open files";

  private final WaitingDisk waiting = new WaitingDisk(0);
  private final AtomicInteger attempts = new AtomicInteger();

  @TempDir private Path directory;

  /** Finds no descriptor at the first two attempts of each action. */
  private final Disk scarce =
      new Disk() {
        @Override
        public <T> T withDescriptors(Path path, Opening<T> action) throws IOException {
          AtomicInteger own = new AtomicInteger();
          return waiting.withDescriptors(
              path,
              () -> {
                if (own.incrementAndGet() <= 2) {
                  attempts.incrementAndGet();
                  throw new FileSystemException(path.toString(), null, NO_DESCRIPTOR);
                }
                return action.run();
              });
        }
      };

  @ParameterizedTest
  @ValueSource(strings = {NO_DESCRIPTOR, NO_DESCRIPTOR + " in system"})
  void aLackOfDescriptorsIsFoundAmongTheCauses(String text) throws IOException {
    Disk.Opening<Integer> library =
        () -> {
          if (attempts.incrementAndGet() < 4) {
            throw new IOException("no queue", new IllegalStateException(new IOException(text)));
          }
          return attempts.get();
        };
    assertEquals(4, waiting.withDescriptors(directory, library));
  }

  @Test
  void anotherErrorIsNotRetried() {
    IOException broken = new IOException("Input/output error");
    assertSame(broken, assertThrows(IOException.class, () -> failWith(broken)));
    assertEquals(1, attempts.get());
  }

  @Test
  void anInterruptEndsTheWait() {
    IOException none = new IOException(NO_DESCRIPTOR);
    assertThrows(
        InterruptedIOException.class,
        () ->
            waiting.withDescriptors(
                directory,
                () -> {
                  Thread.currentThread().interrupt();
                  throw none;
                }));
    assertTrue(Thread.interrupted());
  }

  private void failWith(IOException failure) throws IOException {
    waiting.withDescriptors(
        directory,
        () -> {
          attempts.incrementAndGet();
          throw failure;
        });
  }

  @Test
  void aVoteIsSavedWhenDescriptorsAreScarce() throws IOException {
    HardState vote = new HardState(7, StoppedMember.N2);
    try (DataDirectory data =
        DataDirectory.open(
            directory, StoppedMember.N2, () -> StorageId.generate(new SecureRandom()), scarce)) {
      attempts.set(0);
      data.hardState().save(vote);
      assertTrue(attempts.get() >= 4, "the file and its directory have waited: " + attempts);
      assertEquals(vote, data.hardState().load());
    }
  }

  @ParameterizedTest
  @EnumSource
  void segmentsAreCreatedAndDeletedWhenDescriptorsAreScarce(Journal journal) throws IOException {
    try (SegmentStore store = journal.open(directory, scarce)) {
      store.create(1, 64 << 10, () -> false).close();
      store.create(2, 64 << 10, () -> false).close();
      store.delete(1);
      store.open(2).close();
      assertTrue(attempts.get() > 0);
      assertEquals(List.of(directory.resolve("0000000002")), Disk.LOCAL.list(directory, "*"));
    }
  }
}
