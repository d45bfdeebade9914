package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.key.RangePage;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The current state of one key, or of all keys with a prefix, as {@code GET} shows it. */
final class KeyInitialState implements WatchInitialState {
  private final KvView view;
  private final Bytes key;
  private final boolean prefix;
  private final BiConsumer<JsonWriter, KeyRecord> writer;

  /** The last key that was written; null before the first step. */
  private @Nullable Bytes after;

  KeyInitialState(
      KvView view, Bytes key, boolean prefix, BiConsumer<JsonWriter, KeyRecord> writer) {
    this.view = view;
    this.key = key;
    this.prefix = prefix;
    this.writer = writer;
  }

  @Override
  public boolean writeSome(JsonWriter out, WatchFormat format) {
    if (prefix) {
      return writePage(out, format);
    }
    KeyRecord record = view.get(key);
    if (record != null) {
      WatchFrameWriter.beginItems(out, format, view.revision());
      writer.accept(out, record);
      WatchFrameWriter.endItems(out, format);
    }
    return true;
  }

  @Override
  public int costBytes() {
    return 0;
  }

  private boolean writePage(JsonWriter out, WatchFormat format) {
    RangePage page = view.range(key, after, STEP_ITEMS, STEP_BYTES, view.revision());
    if (!page.items().isEmpty()) {
      WatchFrameWriter.beginItems(out, format, view.revision());
      for (KeyRecord record : page.items()) {
        writer.accept(out, record);
        after = record.key();
      }
      WatchFrameWriter.endItems(out, format);
    }
    return !page.more();
  }
}
