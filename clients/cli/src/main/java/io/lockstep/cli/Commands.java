package io.lockstep.cli;

import io.lockstep.cli.admin.AuthCommands;
import io.lockstep.cli.admin.DebugCommand;
import io.lockstep.cli.admin.LimitCommands;
import io.lockstep.cli.admin.MemberAddCommand;
import io.lockstep.cli.admin.MemberCommands;
import io.lockstep.cli.admin.QuotaCommands;
import io.lockstep.cli.admin.RoleCommands;
import io.lockstep.cli.admin.StatusCommand;
import io.lockstep.cli.admin.TokenCommands;
import io.lockstep.cli.admin.UserCommands;
import io.lockstep.cli.agent.RegisterCommand;
import io.lockstep.cli.agent.SyncCommand;
import io.lockstep.cli.backup.BackupCommands;
import io.lockstep.cli.backup.BackupRetireCommand;
import io.lockstep.cli.backup.BackupRunCommand;
import io.lockstep.cli.check.CheckCommand;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.etcd.ImportEtcdCommand;
import io.lockstep.cli.history.CompactCommand;
import io.lockstep.cli.ids.NextIdCommand;
import io.lockstep.cli.ids.SequenceCommands;
import io.lockstep.cli.jobs.JobCommands;
import io.lockstep.cli.keys.AddCommand;
import io.lockstep.cli.keys.ChangesCommand;
import io.lockstep.cli.keys.DeleteCommand;
import io.lockstep.cli.keys.ExportCommand;
import io.lockstep.cli.keys.GetCommand;
import io.lockstep.cli.keys.HistoryCommand;
import io.lockstep.cli.keys.ImportCommand;
import io.lockstep.cli.keys.ListCommand;
import io.lockstep.cli.keys.PutCommand;
import io.lockstep.cli.keys.RevertCommand;
import io.lockstep.cli.keys.TxnCommand;
import io.lockstep.cli.keys.UndoCommand;
import io.lockstep.cli.keys.WatchCommand;
import io.lockstep.cli.leases.LeaseGrantCommand;
import io.lockstep.cli.leases.LeaseListCommand;
import io.lockstep.cli.leases.LeaseRenewCommand;
import io.lockstep.cli.leases.LeaseRevokeCommand;
import io.lockstep.cli.leases.LeaseShowCommand;
import io.lockstep.cli.locks.ElectionsCommand;
import io.lockstep.cli.locks.GrantHistoryCommand;
import io.lockstep.cli.locks.LocksCommand;
import io.lockstep.cli.locks.LocksTopCommand;
import io.lockstep.cli.locks.ReleaseCommand;
import io.lockstep.cli.locks.SemaphoresCommand;
import io.lockstep.cli.locks.ShowCommand;
import io.lockstep.cli.run.ElectCommand;
import io.lockstep.cli.run.LockCommand;
import io.lockstep.cli.run.OnceCommand;
import io.lockstep.cli.run.SemaphoreCommand;
import io.lockstep.cli.run.ShardCommand;
import io.lockstep.cli.shards.ShardCommands;
import io.lockstep.cli.shards.ShardDrainCommand;
import io.lockstep.cli.shards.ShardHistoryCommand;
import io.lockstep.cli.tree.TreeCommands;
import io.lockstep.cli.tree.TreeEditCommands;
import io.lockstep.cli.tree.TreeHistoryCommand;
import io.lockstep.cli.tree.TreeRevertCommand;
import io.lockstep.cli.tree.TreeSessionCommands;
import io.lockstep.cli.zookeeper.ImportZooKeeperCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** The table of commands. A run builds only the command that it names, to start quickly. */
final class Commands {
  /** In the order of the help. A group or command comes directly before its subcommands. */
  static final List<Entry> TABLE =
      List.of(
          // Run a command under a grant
          command("lock", LockCommand.class),
          command("elect", ElectCommand.class),
          command("semaphore", SemaphoreCommand.class),
          command("once", OnceCommand.class),
          command("shard", ShardCommand.class),

          // Keys and other objects
          group("kv", "Read and write keys."),
          command("kv get", GetCommand.class),
          command("kv put", PutCommand.class),
          command("kv add", AddCommand.class),
          command("kv delete", DeleteCommand.class),
          command("kv list", ListCommand.class),
          command("kv history", HistoryCommand.class),
          command("kv revert", RevertCommand.class),
          command("kv undo", UndoCommand.class),
          command("kv export", ExportCommand.class),
          command("kv import", ImportCommand.class),
          command("kv sync", SyncCommand.class),
          command("txn", TxnCommand.class),
          command("watch", WatchCommand.class),
          command("changes", ChangesCommand.class),
          command("register", RegisterCommand.class),
          command("locks", LocksCommand.class),
          command("locks show", ShowCommand.OfLock.class),
          command("locks history", GrantHistoryCommand.OfLock.class),
          command("locks top", LocksTopCommand.class),
          command("locks release", ReleaseCommand.OfLock.class),
          command("jobs", JobCommands.ListAll.class),
          command("jobs show", JobCommands.Show.class),
          command("jobs pause", JobCommands.Pause.class),
          command("jobs resume", JobCommands.Resume.class),
          command("jobs reopen", JobCommands.Reopen.class),
          command("jobs forget", JobCommands.Forget.class),
          command("elections", ElectionsCommand.class),
          command("elections show", ShowCommand.OfElection.class),
          command("elections history", GrantHistoryCommand.OfElection.class),
          command("elections release", ReleaseCommand.OfElection.class),
          command("semaphores", SemaphoresCommand.class),
          command("semaphores show", ShowCommand.OfSemaphore.class),
          command("semaphores history", GrantHistoryCommand.OfSemaphore.class),
          command("semaphores release", ReleaseCommand.OfSemaphore.class),
          command("shards", ShardCommands.ListOrShow.class),
          command("shards show", ShardCommands.Show.class),
          command("shards history", ShardHistoryCommand.class),
          command("shards resize", ShardCommands.Resize.class),
          command("shards drain", ShardDrainCommand.class),
          command("shards remove", ShardCommands.Remove.class),
          command("shards delete", ShardCommands.Delete.class),
          group("tree", "Show, change and repair the znodes and sessions of ZooKeeper's clients."),
          command("tree show", TreeCommands.Show.class),
          command("tree list", TreeCommands.ListChildren.class),
          command("tree create", TreeEditCommands.Create.class),
          command("tree set", TreeEditCommands.SetNode.class),
          command("tree delete", TreeEditCommands.Delete.class),
          command("tree sizes", TreeCommands.Sizes.class),
          command("tree history", TreeHistoryCommand.class),
          command("tree holder", TreeSessionCommands.Holder.class),
          command("tree sessions", TreeSessionCommands.ListOrShow.class),
          command("tree remove-session", TreeSessionCommands.Remove.class),
          command("tree revert", TreeRevertCommand.class),
          group("lease", "Create, renew and end leases."),
          command("lease grant", LeaseGrantCommand.class),
          command("lease list", LeaseListCommand.class),
          command("lease show", LeaseShowCommand.class),
          command("lease renew", LeaseRenewCommand.class),
          command("lease revoke", LeaseRevokeCommand.class),
          group("id", "Get unique ids, and manage their sequences."),
          command("id next", NextIdCommand.class),
          command("id set", SequenceCommands.Set.class),
          command("id get", SequenceCommands.Get.class),
          command("id list", SequenceCommands.ListAll.class),

          // Administration
          command("status", StatusCommand.class),
          command("check", CheckCommand.class),
          group("member", "Add, remove and promote members."),
          command("member add", MemberAddCommand.class),
          command("member remove", MemberCommands.Remove.class),
          command("member promote", MemberCommands.Promote.class),
          command("transfer", MemberCommands.Transfer.class),
          command("leader-zone", MemberCommands.LeaderZone.class),
          command("upgrade", MemberCommands.Upgrade.class),
          command("limits", LimitCommands.Show.class),
          command("limits set", LimitCommands.Change.class),
          command("compact", CompactCommand.class),
          command("debug", DebugCommand.class),
          group("backup", "Save, schedule, check and read backups."),
          command("backup save", BackupCommands.Save.class),
          command("backup run", BackupRunCommand.class),
          command("backup retire", BackupRetireCommand.class),
          command("backup verify", BackupCommands.Verify.class),
          command("backup extract", BackupCommands.Extract.class),
          command("import-etcd", ImportEtcdCommand.class),
          command("import-zookeeper", ImportZooKeeperCommand.class),
          group("user", "Manage users."),
          command("user list", UserCommands.ListAll.class),
          command("user get", UserCommands.Get.class),
          command("user put", UserCommands.Put.class),
          command("user delete", UserCommands.Delete.class),
          group("role", "Manage roles and their permissions."),
          command("role list", RoleCommands.ListAll.class),
          command("role get", RoleCommands.Get.class),
          command("role put", RoleCommands.Put.class),
          command("role delete", RoleCommands.Delete.class),
          group("token", "Manage the auth tokens of users."),
          command("token create", TokenCommands.Create.class),
          command("token list", TokenCommands.ListAll.class),
          command("token revoke", TokenCommands.Revoke.class),
          group("auth", "Show and set the mode of permissions."),
          command("auth status", AuthCommands.Status.class),
          command("auth mode", AuthCommands.SetMode.class),
          command("usage", QuotaCommands.Usage.class),
          group("quota", "Limit key prefixes and users."),
          command("quota list", QuotaCommands.ListAll.class),
          command("quota set", QuotaCommands.Put.class),
          command("quota remove", QuotaCommands.Remove.class),

          // The command line itself
          command("completion", CompletionCommand.class),
          command("manual", ManualCommand.class));

  private Commands() {}

  /**
   * A command, or a group of commands.
   *
   * @param name the words after {@code lockstep}
   * @param type null for a group
   * @param groupSummary empty for a command
   */
  record Entry(String name, @Nullable Class<? extends BaseCommand> type, String groupSummary) {
    String lastWord() {
      return name.substring(name.lastIndexOf(' ') + 1);
    }

    /** The first line of the description. */
    String summary() {
      return type == null ? groupSummary : type.getAnnotation(Command.class).description()[0];
    }
  }

  private static Entry command(String name, Class<? extends BaseCommand> type) {
    return new Entry(name, type, "");
  }

  private static Entry group(String name, String summary) {
    return new Entry(name, null, summary);
  }

  /** Whether the command with this name runs a program under a grant. */
  static boolean runsProgram(String name) {
    for (Entry entry : TABLE) {
      if (entry.name().equals(name) && entry.type() != null) {
        return entry.type().getPackageName().equals(LockCommand.class.getPackageName());
      }
    }
    return false;
  }

  /** The entries directly below the one with this name. The empty name gives the top level. */
  static List<Entry> below(String name) {
    String prefix = name.isEmpty() ? "" : name + " ";
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : TABLE) {
      if (entry.name().startsWith(prefix) && entry.name().indexOf(' ', prefix.length()) < 0) {
        entries.add(entry);
      }
    }
    return entries;
  }
}
