package io.lockstep.http;

import io.lockstep.http.cluster.BackupResource;
import io.lockstep.http.cluster.BackupSchedulesResource;
import io.lockstep.http.cluster.Backups;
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
import io.lockstep.http.keys.ChangesResource;
import io.lockstep.http.keys.CountersResource;
import io.lockstep.http.keys.KvResource;
import io.lockstep.http.keys.RevertResource;
import io.lockstep.http.keys.TouchResource;
import io.lockstep.http.keys.TxnResource;
import io.lockstep.http.keys.UndoResource;
import io.lockstep.http.leases.LeasesResource;
import io.lockstep.http.locks.FencesResource;
import io.lockstep.http.locks.GrantSigner;
import io.lockstep.http.locks.IdsResource;
import io.lockstep.http.locks.JwksResource;
import io.lockstep.http.locks.KeyRing;
import io.lockstep.http.locks.LatchesResource;
import io.lockstep.http.locks.ListResource;
import io.lockstep.http.locks.LockReportsResource;
import io.lockstep.http.locks.LocksResource;
import io.lockstep.http.locks.MultiLocksResource;
import io.lockstep.http.locks.OnceResource;
import io.lockstep.http.locks.WorkerIdsResource;
import io.lockstep.http.quotas.QuotasResource;
import io.lockstep.http.quotas.UsageResource;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.ProblemsResource;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.RequestsResource;
import io.lockstep.http.resource.Router;
import io.lockstep.http.server.AccessControl;
import io.lockstep.http.server.ClusterDirectory;
import io.lockstep.http.server.HttpLoop;
import io.lockstep.http.shards.ShardsResource;
import io.lockstep.http.tree.HoldersResource;
import io.lockstep.http.tree.ImportResource;
import io.lockstep.http.tree.SessionsResource;
import io.lockstep.http.tree.SizesResource;
import io.lockstep.http.tree.SubtreesResource;
import io.lockstep.http.tree.ZnodeChangesResource;
import io.lockstep.http.tree.ZnodeRestoreResource;
import io.lockstep.http.tree.ZnodeRevertResource;
import io.lockstep.http.tree.ZnodesResource;
import io.lockstep.http.users.AccessChanges;
import io.lockstep.http.users.AuthResource;
import io.lockstep.http.users.RolesResource;
import io.lockstep.http.users.UsersResource;
import io.lockstep.http.watch.HttpWatchLoop;
import io.lockstep.http.watch.MultiWatchResource;
import io.lockstep.http.watch.WatchHub;
import io.lockstep.http.watch.WatchResource;
import io.lockstep.kv.command.LockKind;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates the resources of each event loop from the objects that all loops share. */
record RouteTable(
    Coordinator coordinator,
    ClusterDirectory directory,
    KeyRing keys,
    MetricsResource metrics,
    Diagnostics diagnostics,
    AccessControl accessControl,
    Backups backups,
    PortProtocol.Routes protocolRoutes,
    AtomicInteger watches,
    List<String> warnings) {
  Router newRouter(HttpLoop loop) {
    Mutations mutations = new Mutations(coordinator);
    Reads reads = new Reads(coordinator);
    WatchHub hub =
        new WatchHub(
            new HttpWatchLoop(loop), loop.options().times().progressMillis(), coordinator, watches);
    Router router = newApiRouter(mutations, reads, hub);
    ListResource.addTo(router, reads);
    LockReportsResource.addTo(router, coordinator, reads);
    addTreeRoutes(router, mutations, reads);
    UsageResource usage = new UsageResource(reads, accessControl.quotas());
    router
        .exact(HistoryResource.PATH, new HistoryResource(coordinator, mutations))
        .exact(DiagnosticsResource.PATH, new DiagnosticsResource(diagnostics))
        .exact(MetricsResource.PATH, metrics)
        .exact(UsageResource.USAGE, usage)
        .exact(UsageResource.QUOTAS, usage)
        .prefix(QuotasResource.PREFIXES, new QuotasResource(mutations))
        .prefix(QuotasResource.USERS, new QuotasResource(mutations));
    router.wrap(LeaderRedirect::appliesTo, new LeaderRedirect(coordinator, directory)::wrap);
    DocsResource docs = new DocsResource();
    router
        .exact(RootResource.PATH, new RootResource())
        .exact(OpenApiResource.PATH, new OpenApiResource())
        .exact(DocsResource.PATH, docs)
        .prefix(DocsResource.PREFIX, docs);
    protocolRoutes.addTo(router, loop, reads, hub);
    return router;
  }

  private Router newKeyRouter(Mutations mutations, Reads reads, WatchHub hub) {
    KvResource kv = new KvResource(coordinator, mutations, reads, hub);
    return new Router()
        .prefix(KvResource.PREFIX, kv)
        .exact("/v1/kv", kv)
        .prefix(TouchResource.PREFIX, new TouchResource(mutations))
        .exact("/v1/touch", new TouchResource(mutations))
        .prefix(ChangesResource.PREFIX, new ChangesResource(reads))
        .exact(ChangesResource.PATH, new ChangesResource(reads));
  }

  private void addTreeRoutes(Router router, Mutations mutations, Reads reads) {
    router
        .prefix(ZnodesResource.PREFIX, new ZnodesResource(coordinator, mutations, reads))
        .prefix(SubtreesResource.PREFIX, new SubtreesResource(mutations, reads))
        .prefix(
            ZnodeRestoreResource.PREFIX, new ZnodeRestoreResource(coordinator, mutations, reads))
        .exact(
            ImportResource.IMPORT,
            new ImportResource(ImportResource.IMPORT, coordinator, mutations, reads))
        .exact(
            ImportResource.COMPARE,
            new ImportResource(ImportResource.COMPARE, coordinator, mutations, reads))
        .prefix(SizesResource.PREFIX, new SizesResource(reads))
        .prefix(HoldersResource.PREFIX, new HoldersResource(reads))
        .prefix(ZnodeChangesResource.PREFIX, new ZnodeChangesResource(reads))
        .prefix(ZnodeRevertResource.PREFIX, new ZnodeRevertResource(mutations, reads))
        .prefix(SessionsResource.PREFIX, new SessionsResource(mutations, reads))
        .exact(SessionsResource.PATH, new SessionsResource(mutations, reads));
  }

  private Router newApiRouter(Mutations mutations, Reads reads, WatchHub hub) {
    WatchResource watch = new WatchResource(coordinator, directory, reads, hub);
    HealthResource health = new HealthResource(coordinator);
    UpgradeResource upgrade = new UpgradeResource(coordinator, mutations, reads);
    GrantSigner grants = new GrantSigner(coordinator, directory, keys);
    AccessChanges access = new AccessChanges(coordinator, mutations);
    return newKeyRouter(mutations, reads, hub)
        .prefix(LeasesResource.PATH, new LeasesResource(coordinator, mutations, reads))
        .prefix(
            LocksResource.LOCKS,
            new LocksResource(LockKind.LOCK, coordinator, mutations, reads, grants))
        .exact(MultiLocksResource.PATH, new MultiLocksResource(coordinator, reads, grants))
        .exact(MultiLocksResource.PLAIN_PATH, new MultiLocksResource(coordinator, reads, grants))
        .prefix(
            LocksResource.ELECTIONS,
            new LocksResource(LockKind.ELECTION, coordinator, mutations, reads, grants))
        .prefix(
            LocksResource.SEMAPHORES,
            new LocksResource(LockKind.SEMAPHORE, coordinator, mutations, reads, grants))
        .prefix(WatchResource.PREFIX, watch)
        .exact(TxnResource.PATH, new TxnResource(coordinator, mutations))
        .prefix(RevertResource.PREFIX, new RevertResource(mutations, reads))
        .prefix(UndoResource.PREFIX, new UndoResource(coordinator, mutations, reads))
        .prefix(CountersResource.PREFIX, new CountersResource(mutations))
        .prefix(IdsResource.PREFIX, new IdsResource(mutations))
        .prefix(LatchesResource.PREFIX, new LatchesResource(coordinator, mutations, reads))
        .prefix(OnceResource.PREFIX, new OnceResource(coordinator, mutations, reads))
        .prefix(ShardsResource.PREFIX, new ShardsResource(coordinator, mutations, reads, grants))
        .exact(ShardsResource.PATH, ShardsResource.list(reads))
        .prefix(WorkerIdsResource.PREFIX, new WorkerIdsResource(coordinator, mutations))
        .prefix(FencesResource.PREFIX, new FencesResource(mutations, reads))
        .exact(MultiWatchResource.PATH, new MultiWatchResource(coordinator, reads, hub, watch))
        .prefix(RequestsResource.PREFIX, new RequestsResource(reads))
        .exact(
            ClusterResource.PATH,
            new ClusterResource(
                coordinator,
                directory,
                new LeadershipTransferResource(coordinator),
                new ClusterSettingsResource(coordinator, directory),
                upgrade,
                warnings))
        .prefix(MembersResource.PATH, new MembersResource(coordinator, directory))
        .exact(LeadershipTransferResource.PATH, new LeadershipTransferResource(coordinator))
        .exact(ClusterSettingsResource.PATH, new ClusterSettingsResource(coordinator, directory))
        .exact(UpgradeResource.PATH, upgrade)
        .exact(RevisionResource.PATH, new RevisionResource(mutations))
        .exact(LimitsResource.PATH, new LimitsResource(coordinator, mutations, reads))
        .prefix(UsersResource.PATH, new UsersResource(access, reads))
        .prefix(RolesResource.PATH, new RolesResource(access, reads))
        .exact(AuthResource.PATH, new AuthResource(access, reads, accessControl.refused()))
        .prefix(ProblemsResource.PATH, new ProblemsResource())
        .exact(JwksResource.PATH, new JwksResource(reads))
        .exact(BackupResource.PATH, new BackupResource(backups, directory, reads))
        .prefix(
            BackupSchedulesResource.PREFIX,
            new BackupSchedulesResource(mutations, reads, coordinator::wallMillis))
        .exact(HealthResource.LIVE, health)
        .exact(HealthResource.READY, health);
  }
}
