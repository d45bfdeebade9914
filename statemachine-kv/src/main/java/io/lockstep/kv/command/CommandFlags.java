package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The flags of one encoded command. An option from level 11 on is a flag, so a command keeps one
 * tag for all combinations of these options. Each command numbers its own flags: 1, 2, 4 and so on.
 * Never renumber one.
 *
 * <p>If a flag is set, {@link #PREFIX} and the flags precede the command's tag. The fields of the
 * options follow those of the command, in the order of their flags. A command without flags has no
 * prefix, so members at earlier levels can read it.
 */
final class CommandFlags {
  /** No command has this tag. */
  static final int PREFIX = 127;

  /** The flags that the command's decoder has not taken yet. */
  private long unread;

  CommandFlags(long flags) {
    unread = flags;
  }

  /** Writes the flags, if any is set, and then the tag. */
  static ByteWriter writeTag(ByteWriter out, int tag, long flags) {
    return (flags == 0 ? out : out.u8(PREFIX).varint(flags)).u8(tag);
  }

  /** Reads the flags that follow {@link #PREFIX}. */
  static CommandFlags read(ByteReader in) {
    long flags = in.varint();
    if (flags == 0) {
      throw new Malformed("a command has the prefix for flags, but no flag");
    }
    return new CommandFlags(flags);
  }

  /** Returns whether {@code flag} is set, and marks it as known. */
  boolean take(long flag) {
    boolean isSet = (unread & flag) != 0;
    unread &= ~flag;
    return isSet;
  }

  /** Throws {@link Malformed} if a flag is set that the command's decoder has not taken. */
  void end() {
    if (unread != 0) {
      throw new Malformed("a command has the unknown flags 0x" + Long.toHexString(unread));
    }
  }
}
