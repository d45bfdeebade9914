package io.lockstep.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.Text;
import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.client.WatchEvent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files that the keys of a prefix give. They depend only on the keys of the last revision, not
 * on the order of their changes.
 */
final class FolderContents {
  private static final int SEGMENT_BYTES_MAX = 255;

  /** Leaves most of Linux's 4,096 bytes for the path of the folder. */
  private static final int NAME_BYTES_MAX = 1024;

  private final String base;
  private final Consumer<String> warnings;

  /** The values by valid name, also of a key such as {@code a} that {@code a/b} hides. */
  private final TreeMap<String, Bytes> values = new TreeMap<>();

  private final Map<String, Bytes> files = new HashMap<>();
  private int skipped;
  private String firstSkipped = "";

  /** The name of a file is the rest of its key after the last slash of the prefix. */
  FolderContents(String prefix, Consumer<String> warnings) {
    this.base = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    this.warnings = warnings;
  }

  /** The contents by name. Callers do not change the map. */
  Map<String, Bytes> files() {
    return files;
  }

  void accept(WatchEvent event) {
    skipped = 0;
    if (event instanceof WatchEvent.State state) {
      files.clear();
      values.clear();
      state.items().forEach(item -> set(item.key(), item.value()));
    } else if (event instanceof WatchEvent.Changes changes) {
      for (Change change : changes.changes()) {
        set(change.key(), change.current().map(KeyValue::value).orElse(null));
      }
    }
    if (skipped > 0) {
      String others = skipped == 1 ? "" : " (and " + Text.count(skipped - 1, "other key") + ")";
      warnings.accept(firstSkipped + ". Rename the key" + others);
    }
  }

  private void set(Bytes key, @Nullable Bytes value) {
    String name = key.isText() ? key.text().substring(base.length()) : "";
    String fault = key.isText() ? fault(name) : "it is not UTF-8";
    if (fault != null) {
      if (value != null) {
        skip(key.toString(), fault);
      }
      return;
    }
    if (value == null) {
      values.remove(name);
    } else {
      values.put(name, value);
    }
    refresh(name, true);
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      if (values.containsKey(name.substring(0, end))) {
        refresh(name.substring(0, end), false);
      }
    }
  }

  private void refresh(String name, boolean hasNewValue) {
    Bytes value = values.get(name);
    String next = values.ceilingKey(name + "/");
    boolean isFolder = next != null && next.startsWith(name + "/");
    if (value != null && !isFolder) {
      files.put(name, value);
      return;
    }
    boolean hadFile = files.remove(name) != null;
    if (value != null && (hadFile || hasNewValue)) {
      skip(base + name, "'" + base + next + "' needs its name for a folder");
    }
  }

  private void skip(String key, String reason) {
    if (skipped++ == 0) {
      firstSkipped = "the key '" + key + "' gets no file, because " + reason;
    }
  }

  /** Why no file can have this name; null if one can. */
  private static @Nullable String fault(String name) {
    String[] segments = name.split("/", -1);
    if (name.chars().anyMatch(Character::isISOControl)) {
      return "it has a control character";
    } else if (Arrays.stream(segments).anyMatch(FolderContents::namesFolder)) {
      return "a part of its path is empty, . or ..";
    } else if (Arrays.stream(segments).anyMatch(segment -> size(segment) > SEGMENT_BYTES_MAX)) {
      return "a part of its path has more than " + SEGMENT_BYTES_MAX + " bytes";
    } else if (size(name) > NAME_BYTES_MAX) {
      return "its path has more than " + NAME_BYTES_MAX + " bytes";
    }
    return null;
  }

  private static boolean namesFolder(String segment) {
    return segment.isEmpty() || segment.equals(".") || segment.equals("..");
  }

  private static int size(String text) {
    return text.getBytes(UTF_8).length;
  }
}
