package io.lockstep.http.batch;

import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The few headers of a call or a result. A route asks for dozens of names that are absent, and
 * comparing lengths refuses them with less work than a hash table that ignores case.
 */
final class HeaderList {
  /** Each name is followed by its value. */
  private final List<CharSequence> texts = new ArrayList<>(12);

  int size() {
    return texts.size() / 2;
  }

  CharSequence name(int index) {
    return texts.get(2 * index);
  }

  CharSequence value(int index) {
    return texts.get(2 * index + 1);
  }

  void add(CharSequence name, CharSequence value) {
    texts.add(name);
    texts.add(value);
  }

  /** Adds the header, or replaces its first value. */
  void set(CharSequence name, CharSequence value) {
    int index = find(name, 0);
    if (index < 0) {
      add(name, value);
    } else {
      texts.set(2 * index + 1, value);
    }
  }

  /** Adds the headers of {@code defaults} that this list lacks. */
  void addAbsent(HeaderList defaults) {
    for (int i = 0; i < defaults.size(); i++) {
      if (find(defaults.name(i), 0) < 0) {
        add(defaults.name(i), defaults.value(i));
      }
    }
  }

  /** The first value of a header; null if absent. */
  @Nullable CharSequence first(CharSequence name) {
    int index = find(name, 0);
    return index < 0 ? null : value(index);
  }

  List<String> all(CharSequence name) {
    int index = find(name, 0);
    if (index < 0) {
      return List.of();
    }
    List<String> values = new ArrayList<>(1);
    for (; index >= 0; index = find(name, index + 1)) {
      values.add(value(index).toString());
    }
    return Collections.unmodifiableList(values);
  }

  private int find(CharSequence name, int from) {
    int length = name.length();
    for (int i = from; i < size(); i++) {
      CharSequence other = name(i);
      if (other.length() == length && AsciiString.contentEqualsIgnoreCase(name, other)) {
        return i;
      }
    }
    return -1;
  }
}
