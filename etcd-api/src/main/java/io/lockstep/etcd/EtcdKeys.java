package io.lockstep.etcd;

import io.lockstep.frontend.request.KeyProblems;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.kv.command.Limits;
import io.lockstep.raft.bytes.Bytes;

/** Checks the lengths of the keys in etcd's requests. Each refusal quotes the key. */
final class EtcdKeys {
  private EtcdKeys() {}

  /** Throws {@link EtcdException} if no key can be this long. */
  static void requireLength(Bytes key) {
    if (key.length() > Limits.KEY_BYTES_MAX) {
      throw tooLong("key", key, Limits.KEY_BYTES_MAX);
    }
  }

  /** Allows one more byte, because clients append a zero to a key to name the next possible key. */
  static void requireBoundLength(Bytes bound) {
    if (bound.length() > Limits.KEY_BYTES_MAX + 1) {
      throw tooLong("key", bound, Limits.KEY_BYTES_MAX);
    }
  }

  static EtcdException tooLong(String field, Bytes key, int bytesMax) {
    return new EtcdException(
        EtcdError.of(KeyProblems.length(ProblemCode.KEY_LENGTH, field, key, bytesMax)));
  }
}
