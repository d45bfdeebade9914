package io.lockstep.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.etcd.proto.KeyValue;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Converts between the values in etcd's messages and those of the state machine. */
final class Conversions {
  private Conversions() {}

  static Bytes toBytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  /** Returns a view of {@code bytes}, so that a message holds no copy of a value. */
  static ByteString toByteString(Bytes bytes) {
    ByteString view = ByteString.EMPTY;
    for (Bytes piece : bytes.pieces()) {
      view =
          piece.isEmpty() ? view : view.concat(UnsafeByteOperations.unsafeWrap(piece.asBuffer()));
    }
    return view;
  }

  static KeyValue toKeyValue(KeyRecord record) {
    return toKeyValue(record, record.value());
  }

  /** Converts {@code record}, with {@code value} in place of its own. */
  static KeyValue toKeyValue(KeyRecord record, Bytes value) {
    KeyMeta meta = record.meta();
    return KeyValue.newBuilder()
        .setKey(toByteString(record.key()))
        .setCreateRevision(meta.createRevision())
        .setModRevision(meta.modRevision())
        .setVersion(meta.version())
        .setValue(toByteString(value))
        .setLease(leaseId(meta.lease()))
        .build();
  }

  /**
   * Returns the etcd id of {@code lease}, or 0 if it is null. A lease from the /v1 API has no etcd
   * id, so it gets a placeholder. The placeholder shows clients that the key has a lease, but they
   * cannot use it in lease calls.
   */
  private static long leaseId(@Nullable LeaseId lease) {
    if (lease == null) {
      return 0;
    }
    return lease.isNamed() ? lease.nonce() : lease.nonce() & Long.MAX_VALUE | 1;
  }
}
