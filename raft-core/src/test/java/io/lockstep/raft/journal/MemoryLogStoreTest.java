package io.lockstep.raft.journal;

import java.util.Random;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class MemoryLogStoreTest extends LogStoreContract {
  @Override
  protected JournalDisk newDisk() {
    return new MemoryDisk(new Random(1));
  }

  @Override
  protected int seeds() {
    return 200;
  }
}
