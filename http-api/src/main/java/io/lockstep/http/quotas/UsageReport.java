package io.lockstep.http.quotas;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.QuotaSubject.Kind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Writes the usage of the prefixes and users that one client may see. Owned by one thread. */
final class UsageReport {
  /** The maximum number of prefixes without a quota in a report, and of such users. */
  private static final int LARGEST_MAX = 100;

  /** A prefix or a user. Its {@code size} decides whether it is among the largest. */
  private record Row(Quota quota, long size) {}

  private final KvView view;
  private final Usage usage;
  private final NodeQuotas node;
  private final VisibleQuotas visible;
  private final JsonWriter json = new JsonWriter(1_024);

  UsageReport(KvView view, NodeQuotas node, VisibleQuotas visible) {
    this.view = view;
    this.usage = view.usage();
    this.node = node;
    this.visible = visible;
  }

  /** The prefixes and users that have a quota, by name. */
  JsonWriter quotas() {
    json.begin();
    return finish(usage.quotas().all().stream().filter(visible::contains).toList());
  }

  /** The users, and the folders and quotas below {@code parent}, the largest first. */
  JsonWriter largest(Bytes parent) {
    json.begin();
    if (visible.mayOnCluster(Verb.READ)) {
      json.field("quota_bytes", view.limits().quotaBytes()).field("used_bytes", view.usedBytes());
      json.field("tree_nodes", view.tree().ownNodes())
          .field("tree_bytes", view.tree().weightBytes());
      writeHistory();
    }
    if (visible.contains(Quota.none(QuotaSubject.prefix(parent)))) {
      writeUsed(QuotaSubject.prefix(parent));
    }
    Stream<Row> withQuota =
        usage.quotas().all().stream()
            .filter(quota ->
                quota.subject().kind() == Kind.USER || overlaps(quota.subject().name(), parent))
            .filter(visible::contains)
            .map(this::rowOf);
    Stream<Row> others =
        Stream.concat(
            largestWithoutQuota(usage.foldersBelow(parent).stream().map(QuotaSubject::prefix)),
            largestWithoutQuota(users().stream()));
    return finish(largestFirst(Stream.concat(withQuota, others)).map(Row::quota).toList());
  }

  private void writeHistory() {
    json.name("history").begin().field("bytes", view.events().weightBytes());
    json.name("locks").beginArray();
    for (HistorySamples.LockShare share :
        HistorySamples.locks(HistorySamples.of(view.events()), visible.reader())) {
      json.begin().field("kind", share.kind().text()).field("name", share.name().utf8());
      json.field("prefix", share.isPrefix()).field("percent", share.percent()).end();
    }
    json.endArray().end();
  }

  private static boolean overlaps(Bytes prefix, Bytes other) {
    return prefix.startsWith(other) || other.startsWith(prefix);
  }

  private List<QuotaSubject> users() {
    if (!visible.mayOnCluster(Verb.ADMIN)) {
      return List.of(visible.self());
    }
    List<QuotaSubject> all = new ArrayList<>();
    for (String user : view.access().users("").keys()) {
      all.add(QuotaSubject.user(user));
    }
    return List.copyOf(all);
  }

  private Stream<Row> largestWithoutQuota(Stream<QuotaSubject> subjects) {
    Stream<Row> rows =
        subjects
            .filter(subject -> usage.quotas().get(subject) == null)
            .map(Quota::none)
            .filter(visible::contains)
            .map(this::rowOf)
            .filter(row -> row.size() > 0);
    return largestFirst(rows).limit(LARGEST_MAX);
  }

  private static Stream<Row> largestFirst(Stream<Row> rows) {
    return rows.sorted(
        Comparator.comparingLong(Row::size).reversed().thenComparing(row -> row.quota().subject()));
  }

  /** The size of a prefix is its bytes, and that of a user is the sum of its counts. */
  private Row rowOf(Quota quota) {
    QuotaSubject subject = quota.subject();
    List<QuotaLimit> limits =
        subject.kind() == Kind.PREFIX ? List.of(QuotaLimit.BYTES) : QuotaLimit.of(Kind.USER);
    return new Row(
        quota,
        limits.stream()
            .filter(limit -> limit == QuotaLimit.BYTES || !limit.isSize())
            .mapToLong(limit -> node.used(usage, subject, limit))
            .sum());
  }

  private JsonWriter finish(List<Quota> rows) {
    writeRows("prefixes", Kind.PREFIX, rows);
    writeRows("users", Kind.USER, rows);
    return json.field("revision", view.revision()).end();
  }

  private void writeRows(String field, Kind kind, List<Quota> rows) {
    json.name(field).beginArray();
    for (Quota quota : rows) {
      if (quota.subject().kind() == kind) {
        json.begin().key(kind.text(), quota.subject().name());
        writeUsed(quota.subject());
        writeLimits(json, quota);
        json.end();
      }
    }
    json.endArray();
  }

  private void writeUsed(QuotaSubject subject) {
    for (QuotaLimit limit : QuotaLimit.of(subject.kind())) {
      if (isCounted(subject, limit)) {
        json.field(limit.text(), node.used(usage, subject, limit));
      }
    }
  }

  private boolean isCounted(QuotaSubject subject, QuotaLimit limit) {
    Quota quota = usage.quotas().get(subject);
    return switch (limit) {
      case KEYS, BYTES, LEASES, LOCKS, STORED_ANSWERS, WATCHES -> true;
      case REQUESTS_PER_SECOND -> false;
      case HISTORY_BYTES -> quota != null;
      case OBJECT_BYTES, OPEN_REQUESTS -> quota != null && quota.limits().containsKey(limit);
    };
  }

  /** Writes the field {@code quota} into an open object, unless the quota has no limits. */
  static void writeLimits(JsonWriter json, Quota quota) {
    if (!quota.limits().isEmpty()) {
      json.name("quota").begin();
      quota.limits().forEach((limit, max) -> json.field(limit.text(), max));
      json.end();
    }
  }
}
