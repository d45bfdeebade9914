package io.lockstep.raft.sim;

import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;
import java.io.IOException;

/** The commit mark on a simulated disk. */
final class SimCommitFile {
  private CommitMark written = CommitMark.UNKNOWN;
  private CommitMark forced = CommitMark.UNKNOWN;

  /** Keeps, undoes or tears the writes since the last force. */
  void cutPower(Chance chance) {
    if (!written.equals(forced)) {
      written = chance.oneIn(2) ? forced : chance.oneIn(2) ? written : CommitMark.UNKNOWN;
      forced = written;
    }
  }

  CommitStore open(SimDisk disk, SimProcess process) {
    return new CommitStore() {
      @Override
      public CommitMark load() {
        return written;
      }

      @Override
      public void save(CommitMark mark) {
        disk.operation(process, () -> written = mark);
      }

      @Override
      public void saveForced(CommitMark mark) throws IOException {
        save(mark);
        disk.awaitForce(process);
        disk.failIfForcesDo();
        disk.operation(process, () -> forced = mark);
      }
    };
  }
}
