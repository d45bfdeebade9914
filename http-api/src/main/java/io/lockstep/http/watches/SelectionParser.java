package io.lockstep.http.watches;

import static java.util.stream.Collectors.joining;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses which keys or other objects a watch selects. */
public final class SelectionParser {
  private static final String KEY = "key";
  private static final String KINDS =
      Stream.of(Topic.values()).map(SelectionParser::text).collect(joining(", ", KEY + ", ", ""));

  private SelectionParser() {}

  /**
   * Returns the selection of one name, or of all names that start with {@code name}.
   *
   * @param kind the kind of object, such as {@code key} or {@code lock}; null for a key
   * @param field the parameter or field that contained the kind
   */
  public static Selection of(@Nullable String kind, Bytes name, boolean prefix, String field) {
    if (kind == null || kind.equals(KEY)) {
      if (prefix) {
        Keys.requirePrefix(name);
      } else {
        Keys.require(name);
      }
      return prefix ? new Selection.KeyPrefix(name) : new Selection.OneKey(name);
    }
    for (Topic topic : Topic.values()) {
      if (kind.equals(text(topic))) {
        if (prefix) {
          Keys.requireNamePrefix(name);
        } else {
          Keys.requireName(name);
        }
        return prefix ? new Selection.Prefix(topic, name) : new Selection.One(topic, name);
      }
    }
    throw new ProblemException(
        Problem.of(ProblemCode.BAD_PARAMETER, field + " is one of " + KINDS)
            .with("parameter", field));
  }

  /** Narrows the selection of one group to the worker with {@code lease}. Refuses any other. */
  public static Selection ofWorker(
      Selection group, LeaseId lease, Function<String, ProblemException> refusal) {
    if (group instanceof Selection.One(Topic topic, Bytes name) && topic == Topic.SHARD) {
      return new Selection.OfWorker(name, lease);
    }
    throw refusal.apply("is only for the watch of one group: use the kind shard, and no prefix");
  }

  private static String text(Topic topic) {
    return topic.name().toLowerCase(Locale.ROOT);
  }
}
