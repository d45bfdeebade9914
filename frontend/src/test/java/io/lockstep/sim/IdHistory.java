package io.lockstep.sim;

import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Records all ids that clients got. Checks that no id occurs twice, that timestamps increase with
 * the ids, and that the log has reserved each id. Also checks that a call gets greater ids than
 * every call that ended before it began.
 */
final class IdHistory {
  private static final String ORDER = "an id is greater than those of calls that ended before";

  private final Map<String, List<Call>> calls = new TreeMap<>();
  private final Map<String, Long> numbers = new TreeMap<>();

  /** A call with all its attempts, in true time. */
  private record Call(String client, long began, long ended, IdsTaken ids) {
    boolean stamped() {
      return ids.stampFirst() > 0;
    }

    long stampLast() {
      return ids.stampFirst() + ids.last() - ids.first();
    }
  }

  /** A client got ids. The first attempt of its call began at {@code began}. */
  void given(String client, String sequence, long began, long ended, IdsTaken ids) {
    calls
        .computeIfAbsent(sequence, name -> new ArrayList<>())
        .add(new Call(client, began, ended, ids));
  }

  /** Whether the value of a sequence or fence has not decreased. */
  boolean hasRisen(Event.OfNumber number) {
    String name = number.kind() + " " + number.name().utf8();
    Long before = numbers.put(name, number.value());
    return before == null || before <= number.value();
  }

  /** Throws {@link Violation} if the ids break the contract. */
  void check() {
    calls.forEach(this::check);
  }

  private void check(String sequence, List<Call> callsOfSequence) {
    List<Call> byFirst = new ArrayList<>(callsOfSequence);
    byFirst.sort(Comparator.comparingLong(call -> call.ids().first()));
    for (int i = 1; i < byFirst.size(); i++) {
      Call before = byFirst.get(i - 1);
      demand(before.ids().last() < byFirst.get(i).ids().first(), before, byFirst.get(i));
    }
    Call last = byFirst.getLast();
    long reserved = numbers.getOrDefault(Event.NumberKind.SEQUENCE + " " + sequence, 0L);
    if (last.ids().last() >= reserved) {
      throw new Violation("ids are reserved before they are returned", last + " of " + reserved);
    }
    Call stamped = null;
    for (Call call : byFirst) {
      if (call.stamped()) {
        demand(stamped == null || stamped.stampLast() < call.ids().stampFirst(), stamped, call);
        stamped = call;
      }
    }
    checkOrderInTime(callsOfSequence);
  }

  private static void checkOrderInTime(List<Call> callsOfSequence) {
    List<Call> byBegin = new ArrayList<>(callsOfSequence);
    byBegin.sort(Comparator.comparingLong(Call::began));
    PriorityQueue<Call> open = new PriorityQueue<>(Comparator.comparingLong(Call::ended));
    Call greatest = null;
    for (Call call : byBegin) {
      while (!open.isEmpty() && open.peek().ended() < call.began()) {
        Call ended = open.remove();
        greatest =
            greatest == null || ended.ids().last() > greatest.ids().last() ? ended : greatest;
      }
      demand(greatest == null || greatest.ids().last() < call.ids().first(), greatest, call);
      open.add(call);
    }
  }

  private static void demand(boolean holds, Call first, Call second) {
    if (!holds) {
      throw new Violation(ORDER, first + ", then " + second);
    }
  }
}
