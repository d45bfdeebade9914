package io.lockstep.http.shards;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.shard.FailureReport;
import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardTargets;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a group as {@code view} has it. The lists of a large group are sent in pieces. */
record GroupStatus(KvView view, ShardGroup group) {
  /** Returns the group of this name, or refuses the request. */
  static ShardGroup require(KvView view, Bytes name) {
    ShardGroup group = view.shards().groups().get(name);
    if (group == null) {
      throw new ProblemException(Problems.of(new Failure.GroupNotFound(), null));
    }
    return group;
  }

  static void writePage(ListPage page, boolean onlyProblems) {
    page.write(
        page.view.shards().groups()::startingAt,
        name -> name,
        group -> {
          // Some of the totals read all workers.
          page.countScanned(group.workers().size());
          return !onlyProblems || group.hasProblems(page.view.knownMillis());
        },
        group -> new GroupStatus(page.view, group).writeTotals(page.json));
  }

  /**
   * Responds with the group.
   *
   * @param summary whether to omit the lists of workers and shards
   * @param only the worker to which the lists are limited; null for all
   */
  void send(Exchange exchange, boolean summary, @Nullable String only) {
    ListResponse response =
        new ListResponse(exchange, view.revision())
            .then(json -> writeTotals(json.begin().key("name", group.name())));
    if (!summary) {
      addLists(response, only);
    }
    response.then(json -> json.field("revision", view.revision()).end()).send();
  }

  private void addLists(ListResponse response, @Nullable String only) {
    List<ShardWorker> workers = group.workerList();
    int[] targets = ShardTargets.of(group, view.knownMillis());
    List<Integer> positions = new ArrayList<>();
    ShardSet shards = only == null ? group.unowned() : ShardSet.EMPTY;
    @Nullable String[] reservedFor = new String[ShardLimits.COUNT_MAX];
    for (int i = 0; i < workers.size(); i++) {
      ShardWorker worker = workers.get(i);
      if (only == null || only.equals(worker.name())) {
        positions.add(i);
        shards = shards.plus(worker.owned()).plus(worker.reserved());
        worker.reserved().list().forEach(shard -> reservedFor[shard] = worker.name());
      }
    }
    response
        .list("workers", positions, (json, i) -> writeWorker(json, workers.get(i), targets[i]))
        .list(
            "shards", shards.list(), (json, shard) -> writeShard(json, shard, reservedFor[shard]));
  }

  private void writeTotals(JsonWriter json) {
    long now = view.knownMillis();
    json.field("count", group.count())
        .field("worker_count", group.workers().size())
        .field("owned", group.grants().size())
        .field("moving", group.moves().size())
        .field("overdue", group.overdueCount(now))
        .field("reserved", group.reservedCount())
        .field("unowned", group.unowned().size())
        .field("failing", group.failingCount(now))
        .field("given_back", group.givenBackCount(now))
        .field("long_reserved", group.longReservedCount(now))
        .field("draining", group.drainingCount())
        .field("balanced", group.isBalanced());
    if (group.isResizing()) {
      json.field("previous_count", group.previousCount());
    }
    if (group.initialDelay().isRunning(now)) {
      json.field("starts_in_ms", group.initialDelay().endMillis() - now);
    }
  }

  private void writeWorker(JsonWriter json, ShardWorker worker, int target) {
    json.begin().field("worker", worker.name());
    LeaseId lease = worker.lease();
    if (lease == null) {
      long end = worker.capacity() == 0 ? worker.graceEndMillis() : worker.reservationEndMillis();
      json.field("state", "away").field("expires_in_ms", Math.max(0, end - view.knownMillis()));
    } else {
      json.field("state", worker.removed() ? "removed" : "active").field("lease", lease.toString());
      String user = view.listings().user(lease);
      if (user != null) {
        json.field("user", user);
      }
      json.field("expires_in_ms", view.listings().expiresInMillis(lease));
    }
    json.field("weight", worker.options().weight());
    if (worker.options().max() > 0) {
      json.field("max", worker.options().max());
    }
    json.field("grace_ms", worker.options().graceMillis())
        .field("target", target)
        .field("owned", worker.ownedCount())
        .field("moving", worker.moving().size())
        .field("overdue", worker.moving().list().stream().filter(this::isOverdue).count())
        .field("reserved", worker.reserved().size());
    writeConditions(json, worker);
    json.end();
  }

  /** Writes why a worker may own less than its share. */
  private void writeConditions(JsonWriter json, ShardWorker worker) {
    long now = view.knownMillis();
    ShardSet givenBack = group.givenBack().ofHome(worker.name());
    json.field("draining", worker.draining())
        .field("crash_loop", worker.isInCrashLoop(now))
        .field("given_back", givenBack.size());
    givenBack.list().stream()
        .map(shard -> group.givenBack().require(shard).report())
        .max(Comparator.comparingLong(FailureReport::millis))
        .ifPresent(report -> json.field("last_error", report.reason()));
    if (worker.waitMillis(now) > 0) {
      json.field("waits_ms", worker.waitMillis(now));
    }
  }

  private boolean isOverdue(int shard) {
    return group.grants().require(shard).isOverdue(view.knownMillis());
  }

  private void writeShard(JsonWriter json, int shard, @Nullable String reservedFor) {
    json.begin().field("shard", shard);
    ShardGrant grant = group.grants().get(shard);
    if (grant != null) {
      json.field("state", !grant.isMoving() ? "owned" : isOverdue(shard) ? "overdue" : "moving")
          .field("worker", grant.worker())
          .field("token", grant.token())
          .field("held_ms", Math.max(0, view.elapsedMillisSince(grant.sinceMillis())));
    } else if (reservedFor != null) {
      json.field("state", "reserved").field("worker", reservedFor);
    } else {
      json.field("state", "unowned");
    }
    GivenBack given = group.givenBack().get(shard);
    if (given != null) {
      json.field("failing", given.isFailing(view.knownMillis()))
          .field("last_error", given.report().reason())
          .field("failed_worker", given.report().worker())
          .field("failed_ms", Math.max(0, view.elapsedMillisSince(given.report().millis())));
    }
    json.end();
  }
}
