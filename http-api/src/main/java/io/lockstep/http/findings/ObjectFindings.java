package io.lockstep.http.findings;

import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.http.findings.Finding.Subject;
import io.lockstep.http.quotas.VisibleQuotas;
import io.lockstep.http.reports.ProblemReport;
import io.lockstep.http.reports.Steps;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.service.Coordinator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the problems of the locks, jobs, groups of shards and quotas that one client may read. It
 * reads the state in steps.
 */
final class ObjectFindings {
  private static final int LOCK_PROBLEMS_MAX = 20;

  /** The maximum number of findings about groups, about quotas, and about sequences. */
  static final int NAMED_MAX = 10;

  /** The check of a group reads all its workers. */
  private static final int STEP_ITEMS = 20;

  private final Exchange exchange;
  private final KvView view;
  private final NodeQuotas nodeQuotas;
  private final List<Finding> findings = new ArrayList<>();

  ObjectFindings(Exchange exchange, KvView view, NodeQuotas nodeQuotas) {
    this.exchange = exchange;
    this.view = view;
    this.nodeQuotas = nodeQuotas;
  }

  void find(Coordinator coordinator, Consumer<List<Finding>> then) {
    new ProblemReport(exchange, view, LOCK_PROBLEMS_MAX)
        .find(
            coordinator.deadlocks(),
            coordinator.wallMillis(),
            found -> {
              addLocks(found);
              checkGroups(() -> checkQuotas(() -> then.accept(findings)));
            });
  }

  private void addLocks(ProblemReport.Found found) {
    for (ProblemReport.Item item : found.items()) {
      Subject subject = Subject.object(item.kind(), item.name());
      findings.add(new Finding(codeOf(item.problem()), subject, item.text() + "."));
    }
    if (!found.isComplete()) {
      addIncomplete(
          "The search for deadlocks has stopped at its limit, so it may have missed some.");
    }
    if (found.omitsJobs()) {
      findings.add(
          Finding.ofCluster(
              FindingCode.JOB_NOT_RECORDED,
              "In the last day, the cluster has had no room to record a job, so it cannot"
                  + " report that job's problems. Use 'lockstep jobs forget' for retired jobs,"
                  + " or raise the quota."));
    }
    if (found.more()) {
      addIncomplete("Further locks may have problems. Check again when these are solved.");
    }
  }

  private static FindingCode codeOf(LockProblem problem) {
    return switch (problem) {
      case DEADLOCK -> FindingCode.DEADLOCK;
      case OVERDUE -> FindingCode.GRANT_OVERDUE;
      case EXPIRING -> FindingCode.GRANTS_EXPIRING;
      case UNSTABLE -> FindingCode.ELECTION_UNSTABLE;
      case LATE -> FindingCode.JOB_LATE;
      case FAILING -> FindingCode.JOB_FAILING;
      case OVERRUNNING -> FindingCode.JOB_OVERRUNNING;
      case CONFLICTING -> FindingCode.JOB_CONFLICTING;
    };
  }

  private void checkGroups(Runnable then) {
    VisibleNames names = VisibleNames.of(exchange, view);
    this.<ShardGroup>check(
        view.shards().groups().cursor()::nextValue,
        group -> names.mayRead(ObjectKind.SHARD, group.name()) ? ofGroup(group) : null,
        "More groups of shards have problems. 'lockstep shards' lists all groups.",
        then);
  }

  private @Nullable Finding ofGroup(ShardGroup group) {
    long now = view.knownMillis();
    if (!group.hasProblems(now)) {
      return null;
    }
    List<String> counts = new ArrayList<>();
    addCount(counts, group.initialDelay().isRunning(now) ? 0 : group.unowned().size(), "unowned");
    addCount(counts, group.overdueCount(now), "overdue");
    addCount(counts, group.failingCount(now), "failing");
    addCount(counts, group.givenBackCount(now), "given-back");
    addCount(counts, group.longReservedCount(now), "long-reserved");
    String remedy =
        group.workers().isEmpty()
            ? "It has no worker: start one, or delete the group with 'lockstep shards delete'."
            : "'lockstep shards show GROUP' has the details.";
    return counts.isEmpty()
        ? null
        : new Finding(
            FindingCode.SHARDS_UNSERVED,
            Subject.object(ObjectKind.SHARD, group.name()),
            "The group '%s' has %s. %s"
                .formatted(group.name().utf8(), String.join(", ", counts), remedy));
  }

  private static void addCount(List<String> counts, long count, String adjective) {
    if (count > 0) {
      counts.add(Finding.count(count, adjective + " shard"));
    }
  }

  private void checkQuotas(Runnable then) {
    VisibleQuotas visible = VisibleQuotas.of(exchange, view);
    Iterator<Quota> quotas = view.usage().quotas().all().iterator();
    this.<Quota>check(
        () -> quotas.hasNext() ? quotas.next() : null,
        quota -> visible.contains(quota) ? ofQuota(quota) : null,
        "More prefixes or users are near their quota. 'lockstep usage' lists all of them.",
        then);
  }

  /**
   * Names the fullest limit. A limit of 0 forbids something, and a limit on requests never fills.
   */
  private @Nullable Finding ofQuota(Quota quota) {
    QuotaSubject subject = quota.subject();
    return quota.limits().keySet().stream()
        .filter(limit ->
            quota.max(limit) > 0
                && limit != QuotaLimit.REQUESTS_PER_SECOND
                && limit != QuotaLimit.OPEN_REQUESTS)
        .max(Comparator.comparingLong(limit -> percentUsed(quota, limit)))
        .filter(limit -> percentUsed(quota, limit) >= ClusterFindings.QUOTA_PERCENT_MAX)
        .map(limit ->
            new Finding(
                FindingCode.TEAM_QUOTA,
                new Subject(subject.kind().text(), subject.name()),
                ("The %s '%s' uses %s %% of its quota for %s. At 100 %%, the cluster refuses"
                        + " more. Free some, or raise the limit with 'lockstep quota set'.")
                    .formatted(
                        subject.kind().text(),
                        subject.name().utf8(),
                        percentUsed(quota, limit),
                        limit.text())))
        .orElse(null);
  }

  private long percentUsed(Quota quota, QuotaLimit limit) {
    return nodeQuotas.used(view.usage(), quota.subject(), limit) * 100 / quota.max(limit);
  }

  /** Adds the first findings about the items of {@code source}, and says so if there are more. */
  private <T> void check(
      Supplier<@Nullable T> source,
      Function<T, @Nullable Finding> check,
      String whenMore,
      Runnable then) {
    int end = findings.size() + NAMED_MAX;
    new Steps(exchange, STEP_ITEMS)
        .<T>scan(
            () -> findings.size() > end ? null : source.get(),
            item -> {
              Finding finding = check.apply(item);
              if (finding != null && findings.size() < end) {
                findings.add(finding);
              } else if (finding != null) {
                addIncomplete(whenMore);
              }
            },
            then);
  }

  private void addIncomplete(String text) {
    findings.add(Finding.ofCluster(FindingCode.CHECK_INCOMPLETE, text));
  }
}
