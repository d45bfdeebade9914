package io.lockstep.kv.quota;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the large folders of keys. A folder is a prefix that ends with a slash. */
public final class Folders {
  private static final int STEPS = 1_000;

  private Folders() {}

  /**
   * The folders directly below {@code parent}, in the order of their names. A slash right after the
   * parent does not end a folder, so that the top folder of {@code /app/a} is {@code /app/}.
   *
   * <p>The cost does not depend on the number of keys: after {@link #STEPS} folders and keys, each
   * step skips a thousandth of the parent's bytes. So the result can lack smaller folders.
   */
  public static List<Bytes> below(KeySpace keys, Bytes parent) {
    KeyRange range = KeyRange.prefix(parent);
    long stride = keys.weightBytes(range) / STEPS;
    List<Bytes> folders = new ArrayList<>();
    long offset = keys.weightBefore(parent);
    Bytes key = keys.keyAtWeight(offset);
    for (int step = 1; key != null && key.startsWith(parent); step++) {
      Bytes folder = folderOf(key, parent);
      if (folder != null) {
        folders.add(folder);
      }
      long end =
          keys.weightBefore((folder == null ? KeyRange.of(key) : KeyRange.prefix(folder)).end());
      offset = step < STEPS ? end : Math.max(end, offset + stride);
      key = keys.keyAtWeight(offset);
    }
    return folders;
  }

  /** The folder directly below {@code parent} that has the key; null if there is none. */
  public static @Nullable Bytes folderOf(Bytes key, Bytes parent) {
    for (int i = parent.length() + 1; i < key.length(); i++) {
      if (key.at(i) == '/') {
        return key.slice(0, i + 1);
      }
    }
    return null;
  }
}
