package io.lockstep.http.findings;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.findings.Finding.Subject;
import io.lockstep.http.reports.Steps;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Names the sequences that give no ids or soon will, and that one client may read. The state counts
 * such sequences, so the search ends at the last one.
 */
final class SequenceFindings {
  private static final int STEP_ITEMS = 1_000;

  private static final String FORCE =
      " --next ID --force' with the next unused id of your database.";

  private final Exchange exchange;
  private final KvView view;
  private final VisibleNames names;
  private final List<Finding> named = new ArrayList<>();
  private int unseen;
  private int readable;

  SequenceFindings(Exchange exchange, KvView view) {
    this.exchange = exchange;
    this.view = view;
    this.names = VisibleNames.of(exchange, view);
    this.unseen = view.sequenceCounts().waiting() + view.sequenceCounts().nearMax();
  }

  /**
   * Passes the findings to {@code then}.
   *
   * @param readsCluster whether the client may know the number of the sequences that are not named
   */
  void find(boolean readsCluster, Consumer<List<Finding>> then) {
    MapCursor<Bytes, Sequence> cursor = view.listings().sequences(Bytes.EMPTY).cursor();
    new Steps(exchange, STEP_ITEMS)
        .<MapCursor.Entry<Bytes, Sequence>>scan(
            () -> unseen == 0 ? null : cursor.next(),
            entry -> check(entry.key(), entry.value()),
            () -> then.accept(withOthers(readsCluster)));
  }

  private void check(Bytes name, Sequence sequence) {
    if (!sequence.isWaiting() && !sequence.isNearMax()) {
      return;
    }
    unseen--;
    if (names.mayRead(ObjectKind.SEQUENCE, name)) {
      readable++;
      FindingCode code = codeOf(sequence);
      if (named.size() < ObjectFindings.NAMED_MAX || code.compareTo(named.getLast().code()) < 0) {
        named.add(
            new Finding(code, Subject.object(ObjectKind.SEQUENCE, name), text(name, sequence)));
        named.sort(Comparator.comparing(Finding::code));
      }
      if (named.size() > ObjectFindings.NAMED_MAX) {
        named.removeLast();
      }
    }
  }

  private static FindingCode codeOf(Sequence sequence) {
    if (sequence.isWaiting()) {
      return FindingCode.SEQUENCE_WAITING;
    }
    return sequence.left() == 0
        ? FindingCode.SEQUENCE_EXHAUSTED
        : FindingCode.SEQUENCE_NEARLY_EXHAUSTED;
  }

  private static String text(Bytes name, Sequence sequence) {
    String subject = "The sequence '" + name.utf8() + "'";
    if (sequence.isWaiting()) {
      return subject
          + " cannot leap within its maximum after a restore, and will give no ids. Run"
          + " 'lockstep id set NAME"
          + FORCE;
    }
    return ("%s has reserved %s the ids up to its maximum %s. Raise the maximum with"
            + " 'lockstep id set NAME --max ID'.")
        .formatted(subject, sequence.left() == 0 ? "all" : "over 90 % of", sequence.max());
  }

  private List<Finding> withOthers(boolean readsCluster) {
    List<Finding> all = new ArrayList<>(named);
    if (!readsCluster) {
      if (readable > named.size()) {
        all.add(
            Finding.ofCluster(
                FindingCode.CHECK_INCOMPLETE,
                "More sequences have problems. 'lockstep id list' lists all sequences."));
      }
      return all;
    }
    long namedWaiting =
        named.stream().filter(each -> each.code() == FindingCode.SEQUENCE_WAITING).count();
    long waiting = view.sequenceCounts().waiting() - namedWaiting;
    long nearMax = view.sequenceCounts().nearMax() - (named.size() - namedWaiting);
    String noun = named.isEmpty() ? "sequence" : "other sequence";
    if (waiting > 0) {
      all.add(
          Finding.ofCluster(
              FindingCode.SEQUENCE_WAITING,
              Finding.count(waiting, noun)
                  + " cannot leap within the maximum after a restore, and will give no ids. See"
                  + " 'lockstep id list', and run 'lockstep id set NAME"
                  + FORCE));
    }
    if (nearMax > 0) {
      all.add(
          Finding.ofCluster(
              FindingCode.SEQUENCE_NEARLY_EXHAUSTED,
              Finding.count(nearMax, noun)
                  + " reached 90 % of the maximum. See 'lockstep id list', and raise it with"
                  + " 'lockstep id set NAME --max ID'."));
    }
    return all;
  }
}
