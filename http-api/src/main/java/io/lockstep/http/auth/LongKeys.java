package io.lockstep.http.auth;

import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a command that need {@link Level#FOURTH}. The request format cannot express
 * this need, because the logs of earlier releases may have refused commands with such keys.
 */
public final class LongKeys {
  /** Clients of etcd's API append a zero byte to a key to name the next possible key. */
  private static final int BOUND_BYTES_MAX = Limits.NAME_BYTES_MAX + 1;

  private LongKeys() {}

  /** The first key or bound of a range that must not enter the log at {@code level}, or null. */
  public static @Nullable Bytes refusedAt(int level, AccessCheck check) {
    if (level >= Level.FOURTH || !(check instanceof AccessCheck.ForCommand(Command command, _))) {
      return null;
    }
    List<Need> needs = new ArrayList<>();
    Needs.of(command, needs::add);
    for (Need need : needs) {
      Bytes key = longKey(need);
      if (key != null) {
        return key;
      }
    }
    return null;
  }

  private static @Nullable Bytes longKey(Need need) {
    if (need instanceof Need.OnName one && one.on() == ObjectKind.KEY) {
      return one.name().length() > Limits.NAME_BYTES_MAX ? one.name() : null;
    }
    return need instanceof Need.OnRange many ? longBound(many.names()) : null;
  }

  /** A bound of {@code range} that is longer than keys of the first three levels need, or null. */
  public static @Nullable Bytes longBound(KeyRange range) {
    if (range.from().length() > BOUND_BYTES_MAX) {
      return range.from();
    }
    Bytes end = range.end();
    boolean isLong = end != null && end.length() > BOUND_BYTES_MAX;
    return isLong && !range.equals(KeyRange.of(range.from())) ? end : null;
  }
}
