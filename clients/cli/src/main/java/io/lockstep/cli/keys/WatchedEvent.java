package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One event of a watch.
 *
 * @param json the event of the HTTP API, with its revision, time and author, and with {@code
 *     initial} if it is a part of the whole state. A reset has only {@code type} and {@code reason}
 * @param kind the kind of the watched objects, which is also the field that has their name
 */
record WatchedEvent(Json json, String kind) {
  private static final String NAME_VARIABLE = "LOCKSTEP_WATCH_NAME";

  /** Returns the events in a frame of an {@code ApiWatch}. */
  static List<WatchedEvent> ofFrame(Json frame, String kind) {
    if (frame.text("event").equals("reset")) {
      Json reset = Json.object().put("type", "reset").put("reason", frame.text("reason"));
      return List.of(new WatchedEvent(reset, kind));
    }
    boolean initial = frame.text("event").equals("state");
    List<WatchedEvent> events = new ArrayList<>();
    for (Json item : frame.list(initial ? "items" : "events")) {
      Json json = Json.object().put("revision", frame.number("revision")).put("type", "put");
      for (String name : List.of("time", "author")) {
        json.put(name, frame.has(name) ? frame.get(name) : null);
      }
      json.fields().putAll(item.fields());
      events.add(new WatchedEvent(json.put("initial", initial ? true : null), kind));
    }
    return List.copyOf(events);
  }

  /** The event for people. */
  String line(Times times) {
    if (isReset()) {
      return "reset (" + json.text("reason") + "): the whole state follows";
    }
    StringBuilder line = new StringBuilder().append(json.number("revision"));
    line.append(' ').append(json.has("time") ? Fields.time(json, "time", times) : "-");
    line.append(' ').append(json.text("author", "-")).append(' ').append(json.text("type"));
    line.append(' ').append(Fields.bytes(json, kind));
    if (!kind.equals("key")) {
      Set<String> shown =
          Set.of("revision", "time", "author", "type", "initial", kind, kind + "_b64");
      json.fields()
          .forEach((name, value) ->
              line.append(shown.contains(name) ? "" : " " + name + "=" + value.asText()));
    } else if (json.text("type").equals("put")) {
      line.append(' ').append(Fields.bytes(json, "value"));
    }
    if (json.has("previous")) {
      line.append(" (was ").append(Fields.bytes(json.get("previous"), "value")).append(')');
    }
    return line.toString();
  }

  /** The standard input of a command. */
  byte[] input() {
    return kind.equals("key")
        ? Fields.bytes(json, "value").toArray()
        : (json + "\n").getBytes(UTF_8);
  }

  /** The variables of a command. A null value removes one that the caller has set. */
  Map<String, @Nullable String> variables() {
    Map<String, @Nullable String> variables = new HashMap<>();
    Bytes name = Fields.bytes(json, kind);
    variables.put("LOCKSTEP_WATCH_EVENT", json.text("type"));
    variables.put("LOCKSTEP_WATCH_REVISION", Fields.text(json, "revision"));
    variables.put(NAME_VARIABLE + "_BASE64", Base64.getEncoder().encodeToString(name.toArray()));
    boolean text = name.isText() && name.text().indexOf('\0') < 0;
    variables.put(NAME_VARIABLE, text ? name.text() : null);
    return variables;
  }

  /** The option with which a new watch misses nothing from this event on. */
  String resumeOption() {
    return isReset() || json.flag("initial") ? "--initial" : "--from " + json.number("revision");
  }

  private boolean isReset() {
    return json.text("type").equals("reset");
  }
}
