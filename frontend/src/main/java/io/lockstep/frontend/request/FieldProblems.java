package io.lockstep.frontend.request;

import java.util.List;

/** The errors for the fields of a request's body. */
public final class FieldProblems {
  /** The error for a string that UTF-8 cannot encode. */
  public static final String HALF_OF_A_PAIR =
      "contains half of a surrogate pair, which is not a character";

  private FieldProblems() {}

  /** The exception for an invalid field. */
  public static ProblemException bad(String name, String error) {
    return new ProblemException(
        Problem.of(ProblemCode.BAD_FIELD, "field '" + name + "' " + error).with("field", name));
  }

  /** The exception for a missing field. */
  public static ProblemException missing(String name) {
    return bad(name, "is missing");
  }

  /** The exception for an unknown field of the object whose fields have the prefix {@code path}. */
  public static ProblemException unknown(String path, String name, List<String> knownNames) {
    String shown = path + Utf8.printable(name.length() <= 64 ? name : name.substring(0, 64));
    return new ProblemException(
        Problem.of(
                ProblemCode.UNKNOWN_FIELD,
                "there is no field '" + shown + "' here" + Alternatives.only(knownNames))
            .with("field", shown));
  }

  /** The exception for a field with more than {@code countMax} items. */
  public static ProblemException tooMany(String name, int countMax) {
    return new ProblemException(
        Problem.of(ProblemCode.TOO_MANY_ITEMS, name + " has more than " + countMax + " items")
            .with("field", name)
            .with("limit", countMax));
  }
}
