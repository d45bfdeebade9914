package io.lockstep.http.keys;

import io.lockstep.frontend.request.Digits;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code If-Match} or {@code If-None-Match}: {@code *}, or a list of entity tags (RFC
 * 9110, 8.8.3). The entity tag of a key is its {@code mod_revision} in quotes.
 *
 * @param any whether the value is {@code *}
 * @param tags the tags in their order
 */
record EntityTags(boolean any, List<Tag> tags) {
  /** Each match takes at least one character or ends the value, and none needs backtracking. */
  private static final Pattern TAG =
      Pattern.compile("[ \\t]*+(?:(W/)?\"([!\\x23-\\x7e\\x80-\\xff]*+)\")?[ \\t]*+(?:,|\\z)");

  /**
   * One entity tag.
   *
   * @param weak whether the tag is weak; a proxy that compresses a response makes its tag weak
   * @param revision the revision in the tag; 0 for a tag that Lockstep did not create
   */
  record Tag(boolean weak, long revision) {}

  /** Parses the value of a header; null if it is malformed. */
  static @Nullable EntityTags parse(String value) {
    if (value.trim().equals("*")) {
      return new EntityTags(true, List.of());
    }
    List<Tag> tags = new ArrayList<>(1);
    Matcher matcher = TAG.matcher(value);
    int end = 0;
    while (end < value.length()) {
      if (!matcher.region(end, value.length()).lookingAt()) {
        return null;
      }
      String opaque = matcher.group(2);
      if (opaque != null) {
        tags.add(new Tag(matcher.group(1) != null, Math.max(0, Digits.parse(opaque))));
      }
      end = matcher.end();
    }
    return tags.isEmpty() ? null : new EntityTags(false, tags);
  }

  /** The strong comparison, in which a weak tag never matches. */
  boolean matchesStrongly(long modRevision) {
    return any || tags.contains(new Tag(false, modRevision));
  }

  /** The weak comparison, in which weak tags match too. */
  boolean matchesWeakly(long modRevision) {
    return any || tags.stream().anyMatch(tag -> tag.revision() == modRevision);
  }

  /**
   * The greatest revision of the strong tags; 0 if there are none. No other tag can match in a
   * strong comparison: the client has already seen the key at this revision, and a key's revision
   * never decreases.
   */
  long latestStrong() {
    return tags.stream().filter(tag -> !tag.weak()).mapToLong(Tag::revision).max().orElse(0);
  }
}
