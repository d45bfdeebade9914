package io.lockstep.system.production;

import java.util.ArrayList;
import java.util.List;

/**
 * The findings of a run. It collects all violations, because the first seldom explains a failure.
 */
final class Report {
  private final List<String> lines = new ArrayList<>();
  private final String title;
  private boolean held = true;

  Report(String title) {
    this.title = title;
  }

  void note(String finding) {
    check(true, finding);
  }

  void check(boolean allowed, String finding) {
    held &= allowed;
    lines.add((allowed ? "    " : "  ! ") + finding);
  }

  boolean held() {
    return held;
  }

  @Override
  public String toString() {
    return title + (held ? ": held\n" : ": FAILED\n") + String.join("\n", lines);
  }
}
