package io.lockstep.frontend.request;

import java.util.List;

/** Lists the valid names in the error message for an unknown name. */
final class Alternatives {
  private Alternatives() {}

  /** The end of the error message, such as {@code , only a, b}; empty if there are no names. */
  static String only(List<String> names) {
    List<String> distinct = names.stream().distinct().toList();
    return distinct.isEmpty() ? "" : ", only " + String.join(", ", distinct);
  }
}
