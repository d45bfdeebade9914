package io.lockstep.kv.random;

import io.lockstep.kv.Intents;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Examples of every command, for tests that must hold for all commands. */
public final class CommandExamples {
  public static final List<Command> ALL = List.copyOf(commands());

  private CommandExamples() {}

  private static List<Command> commands() {
    List<Command> commands = new ArrayList<>();
    CommandGenerator generator =
        new CommandGenerator(1, Profile.EVERYTHING.withShards())
            .withAllGuards()
            .withUndo()
            .withHandOvers()
            .withTenthLevel();
    for (int i = 0; i < 40_000; i++) {
      commands.add(generator.next().command());
    }
    MemberGenerator members = new MemberGenerator(new SplittableRandom(1));
    for (int i = 0; i < 20; i++) {
      commands.add(members.announcement());
    }
    AccessGenerator access = new AccessGenerator(new SplittableRandom(1));
    access.addShards();
    for (int i = 0; i < 100; i++) {
      commands.add(access.next().command());
    }
    commands.add(new Command.ChangeAccess(0, new AccessChange.SetMode(AuthMode.OFF)));
    commands.add(new Command.FinishOnce(Bytes.utf8("job"), 1));
    commands.add(new Command.SetQuota(Quota.none(QuotaSubject.user("ann"))));
    commands.add(new Command.Undo(7, 10_000));
    commands.add(new Command.RaiseLevel(Level.NEWEST));
    commands.add(new Command.RaiseRevision(Command.RaiseRevision.MAX));
    commands.add(new Command.ClaimBackup("default", 3_600_000, 15_000));
    commands.add(new Command.ReportBackup("default", 9, new BackupReport.Working()));
    commands.add(new Command.ReportBackup("default", 9, new BackupReport.Failed("upload", true)));
    commands.add(new Command.ReportBackup("default", 9, new BackupReport.Saved(7, 1, "a:/b")));
    commands.add(new Command.RetireBackups("default"));
    commands.add(new Command.Compact(0, 1));
    commands.add(new Command.Compact(0, 0, 1));
    commands.add(new Command.SetLeaderZone("z"));
    commands.add(new Command.ForgetJob(new JobName(Bytes.utf8("job"), true)));
    commands.add(new Command.PauseJob(new JobName(Bytes.utf8("job"), false), 5));
    commands.add(new Command.FailStart(new JobName(Bytes.utf8("job"), false), Bytes.utf8("p")));
    commands.add(new Command.ReopenPeriod(Bytes.utf8("job"), Bytes.utf8("p")));
    commands.add(new Command.BreakDeadlock(Intents.cycle()));
    Intent intent = new Intent(List.of(new Intent.HeldGrant(new LeaseId(7, 2), 5)), true, 1_000);
    commands.add(Intents.request("l", "o").confirmable(true).with(intent));
    commands.add(new Command.ClaimOnce(Bytes.utf8("job"), Bytes.utf8("p"), 5_000, 1, 60_000));
    commands.add(new Command.ClaimOnce(Bytes.utf8("job"), Bytes.utf8("p"), 5_000, 1, 0, 60_000));
    TreeGenerator tree = new TreeGenerator(new SplittableRandom(1));
    for (int i = 0; i < 1_000; i++) {
      commands.add(tree.next());
    }
    return commands;
  }
}
