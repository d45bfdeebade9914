package io.lockstep.http;

import static io.lockstep.frontend.resource.PathRules.DEFAULT;
import static io.lockstep.frontend.resource.PathRules.JSON;
import static io.lockstep.frontend.resource.PathRules.Option.HEALTH_CHECK;
import static io.lockstep.frontend.resource.PathRules.Option.LOCAL;
import static io.lockstep.frontend.resource.PathRules.Option.NO_HEAD;
import static io.lockstep.frontend.resource.PathRules.Option.PUBLIC;
import static io.lockstep.frontend.resource.PathRules.Option.SEPARATE_VERBS;
import static io.lockstep.http.shards.ShardsResource.withBody;

import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.PathRules;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.resource.Router;
import io.lockstep.frontend.resource.UnsupportedHeaders;
import io.lockstep.frontend.server.AccessControl;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.http.batch.Batch;
import io.lockstep.http.cluster.BackupResource;
import io.lockstep.http.cluster.BackupSchedulesResource;
import io.lockstep.http.cluster.ClusterResource;
import io.lockstep.http.cluster.ClusterSettingsResource;
import io.lockstep.http.cluster.Diagnostics;
import io.lockstep.http.cluster.DiagnosticsResource;
import io.lockstep.http.cluster.HealthResource;
import io.lockstep.http.cluster.HistoryResource;
import io.lockstep.http.cluster.LeaderRedirect;
import io.lockstep.http.cluster.LeadershipTransferResource;
import io.lockstep.http.cluster.LimitsResource;
import io.lockstep.http.cluster.MembersResource;
import io.lockstep.http.cluster.MetricsResource;
import io.lockstep.http.cluster.RevisionResource;
import io.lockstep.http.cluster.UpgradeResource;
import io.lockstep.http.findings.ClusterFindings;
import io.lockstep.http.findings.FindingsResource;
import io.lockstep.http.ids.FencesResource;
import io.lockstep.http.ids.IdsResource;
import io.lockstep.http.ids.WorkerIdsResource;
import io.lockstep.http.jobs.JobsResource;
import io.lockstep.http.jobs.OnceResource;
import io.lockstep.http.keys.ChangesResource;
import io.lockstep.http.keys.CountersResource;
import io.lockstep.http.keys.KvDelete;
import io.lockstep.http.keys.KvGet;
import io.lockstep.http.keys.KvPut;
import io.lockstep.http.keys.RevertResource;
import io.lockstep.http.keys.TouchResource;
import io.lockstep.http.keys.TxnResource;
import io.lockstep.http.keys.UndoResource;
import io.lockstep.http.latches.LatchesResource;
import io.lockstep.http.leases.LeasePages;
import io.lockstep.http.leases.LeasesResource;
import io.lockstep.http.locks.GrantSigner;
import io.lockstep.http.locks.JwksResource;
import io.lockstep.http.locks.KeyRing;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.locks.ListResource;
import io.lockstep.http.locks.LocksResource;
import io.lockstep.http.quotas.QuotasResource;
import io.lockstep.http.quotas.UsageResource;
import io.lockstep.http.reports.LockReportsResource;
import io.lockstep.http.shards.ShardsResource;
import io.lockstep.http.shards.WorkerRequests;
import io.lockstep.http.tree.HoldersResource;
import io.lockstep.http.tree.ImportResource;
import io.lockstep.http.tree.SessionsResource;
import io.lockstep.http.tree.SizesResource;
import io.lockstep.http.tree.SubtreesResource;
import io.lockstep.http.tree.ZnodeChangesResource;
import io.lockstep.http.tree.ZnodeEditRequests;
import io.lockstep.http.tree.ZnodeRestoreResource;
import io.lockstep.http.tree.ZnodeRevertResource;
import io.lockstep.http.tree.ZnodesResource;
import io.lockstep.http.users.AccessChanges;
import io.lockstep.http.users.AuthResource;
import io.lockstep.http.users.NetworkExposure;
import io.lockstep.http.users.RolesResource;
import io.lockstep.http.users.UsersResource;
import io.lockstep.http.watches.MultiWatchResource;
import io.lockstep.http.watches.WatchResource;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The operations of the HTTP API, one in each row. {@link Router#addBatchable} explains a row. The
 * header {@code Allow} and the error for an unknown verb follow the order of the rows.
 */
final class RouteTable {
  private static final PathRules KEY = DEFAULT.refusing(UnsupportedHeaders.NOTHING);
  private static final PathRules CONDITIONAL = JSON.refusing(UnsupportedHeaders.NOTHING);
  private static final PathRules TOUCH = JSON.refusing(UnsupportedHeaders.OF_TOUCH);
  private static final PathRules ALL_LOCKS = DEFAULT.beforeVerb(AcceptHeader::json);
  private static final PathRules LOCK =
      DEFAULT.beforeMethod(LocksResource::checkAccept).beforeVerb(Keys::nameOf);
  private static final PathRules WATCH = DEFAULT.with(LOCAL, NO_HEAD);
  private static final PathRules WATCHES = WATCH.refusing(UnsupportedHeaders.NOTHING);
  private static final PathRules IMPORT = JSON.refusing(UnsupportedHeaders.OF_IMPORT);
  private static final PathRules STATUS =
      DEFAULT.with(LOCAL, SEPARATE_VERBS).refusing(UnsupportedHeaders.OF_CLUSTER);
  private static final PathRules CLUSTER = JSON.refusing(UnsupportedHeaders.OF_CLUSTER);
  private static final PathRules ACCESS = JSON.refusing(UnsupportedHeaders.OF_ACCESS);
  private static final PathRules ROLE = ACCESS.beforeMethod(AccessChanges::nameOf);
  private static final PathRules AUTH = ACCESS.with(LOCAL);
  private static final PathRules QUOTA = JSON.refusing(UnsupportedHeaders.OF_QUOTAS);
  private static final PathRules NODE = DEFAULT.with(LOCAL);
  private static final PathRules PAGE = NODE.with(PUBLIC);
  private static final PathRules BATCH = NODE.with(PUBLIC).refusing(UnsupportedHeaders.OF_BATCH);
  private static final PathRules HEALTH = PAGE.with(HEALTH_CHECK);

  /** The objects that all event loops share. */
  record Shared(
      Coordinator coordinator,
      ClusterDirectory directory,
      KeyRing keys,
      MetricsResource metrics,
      Diagnostics diagnostics,
      AccessControl accessControl,
      Backups backups,
      List<String> warnings) {}

  private final Shared shared;
  private final Coordinator coordinator;
  private final ClusterDirectory directory;
  private final Mutations mutations;
  private final Reads reads;
  private final GrantSigner signer;
  private final WatchHub hub;
  private final Router router;

  private RouteTable(Shared shared, Router router, Reads reads, WatchHub hub) {
    this.shared = shared;
    this.router = router;
    this.reads = reads;
    this.hub = hub;
    coordinator = shared.coordinator();
    directory = shared.directory();
    mutations = new Mutations(coordinator);
    signer = new GrantSigner(coordinator, directory, shared.keys());
  }

  /** Creates the resources of one event loop, and adds their rows to {@code router}. */
  static void addTo(Router router, Shared shared, Reads reads, WatchHub hub) {
    router.redirectWith(new LeaderRedirect(shared.coordinator(), shared.directory())::redirect);
    RouteTable table = new RouteTable(shared, router, reads, hub);
    table.addKeys();
    table.addBatch();
    table.addLeases();
    table.addLocks();
    table.addWatches();
    table.addPrimitives();
    table.addShards();
    table.addHistory();
    table.addTree();
    table.addCluster();
    table.addBackups();
    table.addUsers();
    table.addQuotas();
    table.addNodePages();
    table.addMisspelledPaths();
  }

  private void addKeys() {
    var get = new KvGet(reads, hub);
    var put = new KvPut(coordinator, mutations);
    var delete = new KvDelete(mutations);
    var touch = new TouchResource(mutations);
    addBatchable("GET /v1/kv/*", KEY, get::serve);
    addBatchable("PUT /v1/kv/*", KEY, put::serve);
    addBatchable("DELETE /v1/kv/*", KEY, delete::serve);
    addBatchable("GET /v1/kv", KEY, get::serve);
    addBatchable("PUT /v1/kv", KEY, put::serve);
    addBatchable("DELETE /v1/kv", KEY, delete::serve);
    add("POST /v1/touch/*", TOUCH, touch::serve);
    add("POST /v1/touch", TOUCH, touch::serve);
    add("POST /v1/txn", CONDITIONAL, new TxnResource(coordinator, mutations)::serve);
    addBatchable(
        "POST /v1/counters/{name}:add",
        CONDITIONAL,
        new CountersResource(coordinator, mutations)::serve);
  }

  private void addBatch() {
    add("POST /v1/batch", BATCH, Batch::serve);
  }

  private void addLeases() {
    var leases = new LeasesResource(coordinator, mutations, reads);
    add("GET /v1/leases", JSON, new LeasePages(reads)::serve);
    addBatchable("POST /v1/leases", JSON, leases::grant);
    add("POST /v1/leases:renew", JSON, leases::renewMany);
    add("GET /v1/leases/{id}", JSON, leases::show);
    add("POST /v1/leases/{id}:renew", JSON, leases::renew);
    addBatchable("DELETE /v1/leases/{id}", JSON, leases::revoke);
  }

  private void addLocks() {
    var locks = locksOf(LockKind.LOCK);
    var elections = locksOf(LockKind.ELECTION);
    var semaphores = locksOf(LockKind.SEMAPHORE);
    var reports = new LockReportsResource(coordinator, reads);
    add("GET /v1/locks", ALL_LOCKS, ListResource.of(reads, LockKind.LOCK)::serve);
    add("POST /v1/locks:acquire", JSON, locks::acquireTogether);
    add("GET /v1/locks/{name}", LOCK, locks::get);
    addBatchable("POST /v1/locks/{name}:acquire", LOCK, locks::acquire);
    addBatchable("POST /v1/locks/{name}:release", LOCK, locks::release);
    add("POST /v1/locks/{name}:renew", LOCK, locks::renew);
    add("DELETE /v1/locks/{name}", LOCK, locks::delete);
    add("GET /v1/elections", JSON, ListResource.of(reads, LockKind.ELECTION)::serve);
    add("GET /v1/elections/{name}", LOCK, elections::get);
    add("POST /v1/elections/{name}:campaign", LOCK, elections::acquire);
    add("POST /v1/elections/{name}:renew", LOCK, elections::renew);
    add("POST /v1/elections/{name}:proclaim", LOCK, elections::proclaim);
    add("POST /v1/elections/{name}:transfer", LOCK, elections::transfer);
    add("POST /v1/elections/{name}:resign", LOCK, elections::release);
    add("DELETE /v1/elections/{name}", LOCK, elections::delete);
    add("GET /v1/semaphores", JSON, ListResource.of(reads, LockKind.SEMAPHORE)::serve);
    add("GET /v1/semaphores/{name}", LOCK, semaphores::get);
    addBatchable("POST /v1/semaphores/{name}:acquire", LOCK, semaphores::acquire);
    addBatchable("POST /v1/semaphores/{name}:release", LOCK, semaphores::release);
    add("POST /v1/semaphores/{name}:renew", LOCK, semaphores::renew);
    add("DELETE /v1/semaphores/{name}", LOCK, semaphores::delete);
    add("GET /v1/lock-reports/problems", JSON, reports::problems);
    add("GET /v1/lock-reports/top", JSON, reports::top);
    add("GET /v1/lock-reports/timeline", JSON, reports::timeline);
    add("GET /.well-known/jwks.json", JSON.with(PUBLIC, LOCAL), new JwksResource(reads)::serve);
  }

  private LocksResource locksOf(LockKind kind) {
    return new LocksResource(kind, coordinator, mutations, reads, signer, hub);
  }

  private void addWatches() {
    var one = new WatchResource(coordinator, directory, reads, hub);
    var several = new MultiWatchResource(coordinator, reads, hub, one);
    add("GET /v1/watch/*", WATCH, one::serve);
    add("GET /v1/watch", WATCHES, one::serve);
    add("POST /v1/watch", WATCHES, several::serve);
  }

  private void addPrimitives() {
    var latches = new LatchesResource(coordinator, mutations, reads);
    var jobs = new JobsResource(coordinator, mutations, reads);
    var once = new OnceResource(coordinator, mutations, reads);
    var workerIds = new WorkerIdsResource(coordinator, mutations);
    var fences = new FencesResource(mutations, reads);
    var ids = new IdsResource(coordinator, mutations, reads);
    add("GET /v1/ids", JSON, list(ObjectKind.SEQUENCE, IdsResource::list));
    add("GET /v1/ids/{name}", JSON, ids::show);
    addBatchable("POST /v1/ids/{name}:next", JSON, ids::next);
    add("POST /v1/ids/{name}:set", JSON, ids::set);
    add("GET /v1/latches", JSON, list(ObjectKind.LATCH, LatchesResource::list));
    add("GET /v1/latches/{name}", JSON, latches::show);
    add("POST /v1/latches/{name}:arrive", JSON, latches::arrive);
    add("DELETE /v1/latches/{name}", JSON, latches::remove);
    add("GET /v1/once", JSON, list(ObjectKind.ONCE, OnceResource::list));
    add("GET /v1/once/{name}", JSON, once::show);
    add("POST /v1/once/{name}:claim", JSON, once::claim);
    add("POST /v1/once/{name}:done", JSON, once::finish);
    add("POST /v1/once/{name}:reopen", JSON, once::reopen);
    add("DELETE /v1/once/{name}", JSON, once::remove);
    add("GET /v1/jobs", JSON, jobs::list);
    add("GET /v1/jobs/{name}", JSON, jobs::show);
    add("POST /v1/jobs/{name}:fail", JSON, jobs::failStart);
    add("POST /v1/jobs/{name}:pause", JSON, jobs::pause);
    add("POST /v1/jobs/{name}:resume", JSON, jobs::resume);
    add("DELETE /v1/jobs/{name}", JSON, jobs::forget);
    add("GET /v1/worker-ids", JSON, list(ObjectKind.WORKER, WorkerIdsResource::list));
    add("POST /v1/worker-ids/{pool}:lease", JSON, workerIds::lease);
    add("DELETE /v1/worker-ids/{pool}", JSON, workerIds::remove);
    add("GET /v1/fences", JSON, list(ObjectKind.FENCE, FencesResource::list));
    add("GET /v1/fences/{resource}", JSON, fences::show);
    addBatchable("POST /v1/fences/{resource}:advance", JSON, fences::advance);
  }

  private void addShards() {
    var groups = new ShardsResource(mutations, reads);
    var workers = new WorkerRequests(coordinator, mutations, reads, signer);
    add("GET /v1/shards", JSON, ShardsResource.list(reads)::serve);
    add("GET /v1/shards/{group}", JSON, groups::show);
    add("POST /v1/shards/{group}:join", JSON, withBody(workers::join));
    add("POST /v1/shards/{group}:release", JSON, withBody(workers::release));
    add("POST /v1/shards/{group}:give-back", JSON, withBody(workers::giveBack));
    add("POST /v1/shards/{group}:sign", JSON, withBody(workers::sign));
    add("POST /v1/shards/{group}:resize", JSON, withBody(groups::resize));
    add("POST /v1/shards/{group}:remove", JSON, withBody(groups::remove));
    add("POST /v1/shards/{group}:drain", JSON, withBody(groups::drain));
    add("DELETE /v1/shards/{group}", JSON, groups::delete);
  }

  private void addHistory() {
    var changes = new ChangesResource(reads);
    var revert = new RevertResource(mutations, reads);
    var undo = new UndoResource(coordinator, mutations, reads);
    add("GET /v1/changes", JSON, changes::serve);
    add("GET /v1/changes/*", JSON, changes::serve);
    add("GET /v1/revert/*", DEFAULT, revert::preview);
    add("POST /v1/revert/*", DEFAULT, revert::revert);
    add("GET /v1/undo/*", DEFAULT, undo::preview);
    add("POST /v1/undo/*", DEFAULT, undo::undo);
    add("GET /v1/requests/*", DEFAULT, new RequestsResource(reads)::serve);
  }

  private void addTree() {
    var edits = new ZnodeEditRequests(coordinator, mutations, reads);
    var subtrees = new SubtreesResource(mutations, reads);
    var revert = new ZnodeRevertResource(mutations, reads);
    var restore = new ZnodeRestoreResource(coordinator, mutations, reads);
    var imports = new ImportResource(coordinator, mutations, reads);
    var sessions = new SessionsResource(mutations, reads);
    add("GET /v1/tree/nodes/*", DEFAULT, new ZnodesResource(reads)::show);
    add("POST /v1/tree/nodes/*", DEFAULT, edits::create);
    add("PUT /v1/tree/nodes/*", DEFAULT, edits::set);
    add("DELETE /v1/tree/nodes/*", DEFAULT, edits::delete);
    add("GET /v1/tree/subtrees/*", DEFAULT, subtrees::preview);
    add("DELETE /v1/tree/subtrees/*", DEFAULT, subtrees::delete);
    add("GET /v1/tree/sizes/*", DEFAULT, new SizesResource(reads)::serve);
    add("GET /v1/tree/holders/*", DEFAULT, new HoldersResource(reads)::serve);
    add("GET /v1/tree/changes/*", DEFAULT, new ZnodeChangesResource(reads)::serve);
    add("GET /v1/tree/revert/*", DEFAULT, revert::preview);
    add("POST /v1/tree/revert/*", DEFAULT, revert::revert);
    add("POST /v1/tree/restore/*", JSON, restore::serve);
    add("POST /v1/tree/import", IMPORT, imports::insert);
    add("POST /v1/tree/compare", IMPORT, imports::compare);
    add("GET /v1/tree/sessions", DEFAULT, sessions::list);
    add("GET /v1/tree/sessions/{id}", DEFAULT, sessions::show);
    add("DELETE /v1/tree/sessions/{id}", DEFAULT, sessions::remove);
  }

  private void addCluster() {
    var ofCluster = new ClusterFindings(coordinator, shared.warnings());
    var status = new ClusterResource(coordinator, directory, ofCluster);
    var findings = new FindingsResource(coordinator, ofCluster, shared.accessControl().quotas());
    var transfer = new LeadershipTransferResource(coordinator);
    var settings = new ClusterSettingsResource(coordinator, directory);
    var upgrade = new UpgradeResource(coordinator, mutations, reads);
    var members = new MembersResource(coordinator, directory);
    var limits = new LimitsResource(mutations, reads);
    add("GET /v1/cluster", STATUS, status::show);
    add("GET /v1/findings", JSON.with(LOCAL), findings::serve);
    add("POST /v1/cluster:transfer-leadership", CLUSTER, transfer::serve);
    add("POST /v1/cluster:configure", CLUSTER, settings::serve);
    add("POST /v1/cluster:upgrade", CLUSTER, upgrade::serve);
    add("POST /v1/cluster/members", CLUSTER, members::add);
    add("POST /v1/cluster/members/{id}:promote", CLUSTER, members::promote);
    add("DELETE /v1/cluster/members/{id}", CLUSTER, members::remove);
    add("POST /v1/cluster/revision", CLUSTER, new RevisionResource(mutations)::serve);
    add("DELETE /v1/cluster/history", CLUSTER, new HistoryResource(coordinator, mutations)::serve);
    add("GET /v1/cluster/limits", JSON, limits::get);
    add("POST /v1/cluster/limits", JSON, limits::set);
  }

  private void addBackups() {
    var schedules = new BackupSchedulesResource(mutations, reads, coordinator::wallMillis);
    add("GET /v1/backup", NODE, new BackupResource(shared.backups(), directory, reads)::serve);
    add("GET /v1/backup-schedules/{name}", JSON, schedules::get);
    add("POST /v1/backup-schedules/{name}:claim", JSON, schedules::claim);
    add("POST /v1/backup-schedules/{name}:report", JSON, schedules::report);
    add("DELETE /v1/backup-schedules/{name}", JSON, schedules::retire);
  }

  private void addUsers() {
    var changes = new AccessChanges(coordinator, mutations);
    var users = new UsersResource(changes, reads);
    var roles = new RolesResource(changes, reads);
    var auth =
        new AuthResource(
            changes, reads, shared.accessControl().refused(), new NetworkExposure(coordinator));
    add("GET /v1/users", ACCESS, users::list);
    add("GET /v1/users/{name}", ACCESS, users::show);
    add("PUT /v1/users/{name}", ACCESS, users::put);
    add("POST /v1/users/{name}:issue", ACCESS, users::issue);
    add("DELETE /v1/users/{name}", ACCESS, users::delete);
    add("GET /v1/roles", ACCESS, roles::list);
    add("GET /v1/roles/{name}", ROLE, roles::show);
    add("PUT /v1/roles/{name}", ROLE, roles::put);
    add("DELETE /v1/roles/{name}", ROLE, roles::delete);
    add("GET /v1/auth", AUTH, auth::get);
    add("POST /v1/auth", AUTH, auth::set);
  }

  private void addQuotas() {
    var usage = new UsageResource(reads, shared.accessControl().quotas());
    var prefixes = new QuotasResource(QuotaSubject.Kind.PREFIX, mutations);
    var users = new QuotasResource(QuotaSubject.Kind.USER, mutations);
    add("GET /v1/usage", JSON, usage::usage);
    add("GET /v1/quotas", JSON, usage::quotas);
    add("PUT /v1/quotas/prefixes/{prefix}", QUOTA, prefixes::put);
    add("DELETE /v1/quotas/prefixes/{prefix}", QUOTA, prefixes::delete);
    add("PUT /v1/quotas/users/{name}", QUOTA, users::put);
    add("DELETE /v1/quotas/users/{name}", QUOTA, users::delete);
  }

  private void addNodePages() {
    var health = new HealthResource(coordinator);
    var docs = new DocsResource();
    var problems = new ProblemsResource();
    add("GET /livez", HEALTH, health::live);
    add("GET /readyz", HEALTH, health::ready);
    add("GET /metrics", NODE, shared.metrics()::serve);
    add("GET /v1/diagnostics", NODE, new DiagnosticsResource(shared.diagnostics())::serve);
    add("GET /", PAGE, new RootResource()::serve);
    add("GET /openapi.json", PAGE, new OpenApiResource()::serve);
    add("GET /docs", PAGE, docs::serve);
    add("GET /docs/*", PAGE, docs::serve);
    add("GET /v1/problems", PAGE, problems::serve);
    add("GET /v1/problems/*", PAGE, problems::serve);
  }

  private void addMisspelledPaths() {
    // These paths get 404 only after the checks of the path that they begin with.
    add("* /v1/leases*", JSON, RouteTable::notFound);
    add("* /v1/cluster/members*", CLUSTER, RouteTable::notFound);
    add("* /v1/users*", ACCESS, RouteTable::notFound);
    add("* /v1/roles*", ACCESS, RouteTable::notFound);
    add("GET /v1/problems*", PAGE, new ProblemsResource()::serve);
  }

  private void add(String row, PathRules rules, Consumer<Exchange> handler) {
    router.add(row, rules, handler);
  }

  private void addBatchable(String row, PathRules rules, Consumer<Exchange> handler) {
    router.addBatchable(row, rules, handler);
  }

  private Consumer<Exchange> list(ObjectKind kind, Consumer<ListPage> writer) {
    return new ListResource(reads, kind, _ -> writer)::serve;
  }

  private static void notFound(Exchange exchange) {
    exchange.problem(Problem.of(ProblemCode.NO_SUCH_ROUTE, "nothing is served at this path"));
  }
}
