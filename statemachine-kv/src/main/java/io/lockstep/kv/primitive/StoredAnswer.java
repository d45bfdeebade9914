package io.lockstep.kv.primitive;

import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;

/**
 * The first answer to a request with an idempotency key.
 *
 * @param index the index of the log entry that contains the request
 * @param revision the revision after that entry was applied
 * @param clusterTimeMillis the cluster time of that entry
 * @param resultBytes the length of the encoded result
 */
public record StoredAnswer(
    RequestKey key,
    long index,
    long revision,
    long clusterTimeMillis,
    Result result,
    int resultBytes) {
  /** How many bytes an answer counts against the quota, excluding its key and its result. */
  public static final long WEIGHT_BYTES = 400;

  /**
   * Creates an answer, and shortens a result that is longer than {@code bytesMax}. If the request
   * was for several locks, the shortened result contains only the name of the first one; {@code
   * TicketIndex} finds the others by the ticket. If the result is still too long, the answer
   * contains only whether the request succeeded.
   */
  public static StoredAnswer of(
      RequestKey key,
      long index,
      long revision,
      long clusterTimeMillis,
      Result result,
      long bytesMax) {
    Result stored = result;
    int bytes = lengthOf(stored);
    if (bytes > bytesMax) {
      stored = withFirstLockOnly(result);
      bytes = lengthOf(stored);
    }
    if (bytes > bytesMax) {
      stored = new Result.OutcomeOnly(result instanceof Result.Success);
      bytes = lengthOf(stored);
    }
    return new StoredAnswer(key, index, revision, clusterTimeMillis, stored, bytes);
  }

  private static int lengthOf(Result result) {
    ByteWriter encoded = new ByteWriter(64);
    ResultCodec.write(encoded, result);
    return encoded.size();
  }

  private static Result withFirstLockOnly(Result result) {
    if (result instanceof Result.LockGranted granted) {
      return granted.with(List.of());
    }
    return result instanceof Result.LockQueued queued ? queued.with(List.of()) : result;
  }

  /** Replaces the result. */
  public StoredAnswer with(Result newResult) {
    return restored(key, index, revision, clusterTimeMillis, newResult);
  }

  /** Creates an answer without shortening the result. */
  public static StoredAnswer restored(
      RequestKey key, long index, long revision, long clusterTimeMillis, Result result) {
    return new StoredAnswer(key, index, revision, clusterTimeMillis, result, lengthOf(result));
  }

  /** Whether this answer has a higher number than {@code other}, a key of the same session. */
  public boolean supersedes(RequestKey other) {
    return AnswerName.of(key.scope(), key.text()).number()
        > AnswerName.of(other.scope(), other.text()).number();
  }

  long weightBytes() {
    return WEIGHT_BYTES
        + resultBytes
        + key.text().length()
        + key.scope().length()
        + key.fingerprint().length();
  }

  long digest() {
    ByteWriter encoded = new ByteWriter(64);
    ResultCodec.write(encoded, result);
    return new Digest(index)
        .add(key.scope())
        .add(key.text())
        .add(key.fingerprint())
        .add(revision)
        .add(clusterTimeMillis)
        .add(encoded.toBytes())
        .value();
  }
}
