package io.lockstep.frontend.request;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import java.util.StringJoiner;
import java.util.function.Predicate;

/** Describes a deadlock for people. */
public final class CycleText {
  private CycleText() {}

  /** The text hides other names, and the owners of waiters that have only such names. */
  public static String of(Cycle cycle, Predicate<LockName> isVisible) {
    StringJoiner text = new StringJoiner("; ");
    cycle.links().forEach(link -> text.add(of(link, isVisible)));
    if (cycle.length() > cycle.links().size()) {
      text.add("and " + (cycle.length() - cycle.links().size()) + " more");
    }
    return text.toString();
  }

  private static String of(Cycle.Link link, Predicate<LockName> isVisible) {
    boolean isNamed =
        !link.owner().isEmpty()
            && (isVisible.test(link.blocks()) || isVisible.test(link.waitsFor()));
    String start =
        (isNamed ? link.owner() : "a client")
            + (link.grant() == null ? " is first in the queue of " : " holds ")
            + of(link.blocks(), isVisible);
    boolean onlyQueues = link.grant() == null && link.blocks().equals(link.waitsFor());
    return onlyQueues ? start : start + " and waits for " + of(link.waitsFor(), isVisible);
  }

  private static String of(LockName name, Predicate<LockName> isVisible) {
    String kind = ObjectKind.of(name.kind()).text();
    if (!isVisible.test(name)) {
      return "another " + kind;
    }
    return (name.kind() == LockKind.LOCK ? "" : "the " + kind + " ") + name.text().utf8();
  }
}
