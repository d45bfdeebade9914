package io.lockstep.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.etcd.proto.SnapshotResponse;
import io.lockstep.frontend.backup.BackupOutput;
import io.lockstep.frontend.server.ResponseStream;

/**
 * Streams a backup as etcd's snapshot. The concatenated blobs form a Lockstep backup for {@code
 * lockstep restore}, not a bbolt file.
 */
final class EtcdSnapshot implements BackupOutput {
  private final EtcdCall call;
  private final long revision;

  private EtcdSnapshot(EtcdCall call, long revision) {
    this.call = call;
    this.revision = revision;
  }

  static void serve(EtcdCall call) {
    call.backUp(revision -> new EtcdSnapshot(call, revision));
  }

  @Override
  public boolean needsRemainingBytes() {
    return true;
  }

  @Override
  public ResponseStream begin(Runnable drained) {
    return call.transport().begin(revision, drained);
  }

  @Override
  public void write(byte[] bytes, long remaining) {
    SnapshotResponse.Builder piece =
        SnapshotResponse.newBuilder()
            .setRemainingBytes(remaining)
            .setBlob(UnsafeByteOperations.unsafeWrap(bytes));
    call.transport().send(call.withHeader(revision, piece));
  }

  @Override
  public void end() {
    call.end();
  }
}
