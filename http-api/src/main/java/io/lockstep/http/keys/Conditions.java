package io.lockstep.http.keys;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.kv.command.KeyCondition;
import org.jspecify.annotations.Nullable;

/** Reads the conditions of requests from headers and parameters. */
public final class Conditions {
  private Conditions() {}

  /**
   * The condition of a write, from at most one of {@code If-Match}, {@code If-None-Match} and
   * {@code ?if_revision}. {@code if_revision=0} means that the key must not exist.
   */
  public static KeyCondition of(
      @Nullable String ifMatch, @Nullable String ifNoneMatch, Query query) {
    long ifRevision = query.number("if_revision", 0, Query.EXACT_MAX, -1);
    int given =
        (ifMatch == null ? 0 : 1) + (ifNoneMatch == null ? 0 : 1) + (ifRevision < 0 ? 0 : 1);
    if (given > 1) {
      throw new ProblemException(
          ProblemCode.BAD_HEADER, "send only one of If-Match, If-None-Match and if_revision");
    }
    if (ifRevision >= 0) {
      return ifRevision == 0 ? new KeyCondition.Absent() : new KeyCondition.RevisionIs(ifRevision);
    }
    if (ifMatch != null) {
      EntityTags tags = ifMatch(ifMatch);
      return tags.any()
          ? new KeyCondition.Present()
          : new KeyCondition.RevisionIs(tags.latestStrong());
    }
    if (ifNoneMatch != null) {
      if (!ifNoneMatch.trim().equals("*")) {
        throw bad("If-None-Match", "must be * on a write");
      }
      return new KeyCondition.Absent();
    }
    return new KeyCondition.Always();
  }

  /** Whether the {@code If-Match} of a read matches this revision. */
  public static boolean matchesIfMatch(String value, long modRevision) {
    return ifMatch(value).matchesStrongly(modRevision);
  }

  /**
   * Whether the {@code If-None-Match} of a read matches this revision. A malformed header matches
   * no revision.
   */
  public static boolean matchesIfNoneMatch(String value, long modRevision) {
    EntityTags tags = EntityTags.parse(value);
    return tags != null && tags.matchesWeakly(modRevision);
  }

  private static EntityTags ifMatch(String value) {
    EntityTags tags = EntityTags.parse(value);
    if (tags == null) {
      throw bad("If-Match", "must be * or entity tags such as \"41\", each in double quotes");
    }
    return tags;
  }

  private static ProblemException bad(String header, String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_HEADER, header + " " + error).with("header", header));
  }
}
