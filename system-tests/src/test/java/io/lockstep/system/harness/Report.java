package io.lockstep.system.harness;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The findings of a run. It collects all violations, because the first seldom explains a failure.
 */
public final class Report {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final String title;
  private volatile boolean held = true;

  public Report(String title) {
    this.title = title;
  }

  public void note(String finding) {
    check(true, finding);
  }

  public void check(boolean allowed, String finding) {
    if (!allowed) {
      held = false;
    }
    lines.add((allowed ? "    " : "  ! ") + finding);
  }

  public boolean held() {
    return held;
  }

  @Override
  public String toString() {
    return title + (held ? ": held\n" : ": FAILED\n") + String.join("\n", lines);
  }
}
