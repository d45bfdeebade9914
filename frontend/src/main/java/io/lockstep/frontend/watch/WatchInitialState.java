package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.NodeId;
import java.util.List;
import java.util.function.BiConsumer;

/** The state that a watch begins with. It is written in steps, all from the same view. */
public sealed interface WatchInitialState permits KeyInitialState, TopicInitialState {
  /** A soft limit on the bytes that a step writes. */
  int STEP_BYTES = 64 << 10;

  /** The maximum number of items in a step. */
  int STEP_ITEMS = 256;

  /**
   * Returns the initial state that consists of the objects in {@code view} that match {@code
   * selection}.
   *
   * @param writer writes one key
   * @param founders the members at the first start of the cluster
   */
  static WatchInitialState of(
      KvView view,
      Selection selection,
      BiConsumer<JsonWriter, KeyRecord> writer,
      List<NodeId> founders) {
    return switch (selection) {
      case Selection.OneKey one -> new KeyInitialState(view, one.key(), false, writer);
      case Selection.KeyPrefix all -> new KeyInitialState(view, all.prefix(), true, writer);
      case Selection.KeysIn keys ->
          throw new IllegalStateException("a watch of a range has no initial state");
      case Selection.One one ->
          new TopicInitialState(
              view.revision(), view.initialState(one.topic(), one.name(), founders));
      case Selection.OfWorker worker ->
          new TopicInitialState(view.revision(), view.initialStateOf(worker));
      case Selection.Prefix all ->
          new TopicInitialState(
              view.revision(), view.initialStateUnder(all.topic(), all.prefix(), founders));
    };
  }

  /** Runs the next step, which may write no item. Returns whether it was the last. */
  boolean writeSome(JsonWriter out, WatchFormat format);

  /**
   * The cost of finding the items of the last step, expressed as an equivalent number of written
   * bytes. It can exceed the bytes of the step if only a few of many objects match the selection.
   */
  int costBytes();
}
