package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The name of a shard in guards, signed grants and lost grants: {@code GROUP/NUMBER}. */
public record ShardName(Bytes group, int number) {
  private static final int DIGITS_MAX = 4;

  /** Returns null unless {@code text} is the name of a shard. The number has no leading zeros. */
  public static @Nullable ShardName parse(Bytes text) {
    int number = 0;
    int start = text.length();
    for (int scale = 1; start > 0 && text.at(start - 1) != '/'; scale *= 10) {
      int digit = text.at(--start) - '0';
      if (digit < 0 || digit > 9 || text.length() - start > DIGITS_MAX) {
        return null;
      }
      number += digit * scale;
    }
    boolean valid =
        start > 1
            && start - 1 <= ShardLimits.GROUP_BYTES_MAX
            && text.length() - start == Integer.toString(number).length();
    return valid ? new ShardName(text.slice(0, start - 1), number) : null;
  }

  /** The name that a permission must cover: the group, or {@code text} if it names no shard. */
  public static Bytes groupOf(Bytes text) {
    ShardName name = parse(text);
    return name == null ? text : name.group;
  }

  public Bytes text() {
    Bytes suffix = Bytes.utf8("/" + number);
    byte[] text = new byte[group.length() + suffix.length()];
    group.copyTo(text, 0);
    suffix.copyTo(text, group.length());
    return Bytes.wrap(text);
  }
}
