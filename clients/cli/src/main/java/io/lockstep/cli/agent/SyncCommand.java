package io.lockstep.cli.agent;

import io.lockstep.cli.agent.WorkFolder.Location;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ConnectionState;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv sync}. */
@Command(
    description = {
      "Keep a file equal to a key, or a folder equal to a prefix.",
      "The command updates the files when no key has changed for a second, and at the"
          + " latest 5s after a change. It replaces each changed file in one step. The files"
          + " stay while the cluster is unreachable, and after the command has ended."
    },
    footer = "Example: lockstep kv sync app/config --to app.conf --exec ./reload")
public final class SyncCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "KEY_OR_PREFIX",
      description = "A key, or a prefix that ends with a slash.")
  String name = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "PATH",
      converter = CallerBytes.Any.class,
      description = "The file of the key, or the folder with a file for each key of the prefix.")
  String to = "";

  @Option(
      names = "--prefix",
      description = "Treat the name as a prefix, even without a final slash.")
  boolean prefix;

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      converter = CallerBytes.Any.class,
      description =
          "Run this shell command after an update has changed the contents. The files do not change"
              + " while it runs. If it fails, it runs again after a pause of 1s to 30s.")
  @Nullable String command;

  @Option(
      names = "--once",
      description = "Exit after one update. If the command of --exec fails, exit with its status.")
  boolean once;

  @Option(
      names = "--delete",
      description =
          "Delete the file if its key is missing. For a prefix, delete the remaining files if a"
              + " restored or recreated cluster has no key with the prefix. By default, the files"
              + " stay in these cases, and the command warns.")
  boolean delete;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "The permissions of the files, such as 644. Default: 600, but the file of one key keeps"
              + " the mode that it has.")
  @Nullable String mode;

  private ConnectionState connection = ConnectionState.CONNECTED;

  @Override
  protected int run() throws IOException, InterruptedException {
    prefix |= name.endsWith("/");
    if (name.isEmpty() && !prefix) {
      throw CommandException.usage("the key is empty: add --prefix to sync all keys");
    }
    FileMode given = mode == null ? null : FileMode.parse(mode);
    Location location = Location.of(to);
    if (prefix) {
      SyncedFolder.requireUsable(location);
    } else {
      SyncedFile.requireUsable(location.target());
    }
    Watch.Builder builder = lockstep().watch(name).initial();
    Watch.Builder keys = prefix ? builder.prefix() : builder;
    try (WorkFolder work = WorkFolder.open(location);
        Watch watch = once ? keys.open() : keys.openInBackground();
        Stop stop = new Stop(/* endsAtHangup= */ false)) {
      Target target =
          prefix
              ? new SyncedFolder(
                  work, name, Objects.requireNonNullElse(given, FileMode.PRIVATE), output()::warn)
              : new SyncedFile(work, given);
      ReloadCommand reload = command == null ? null : new ReloadCommand(command, stop, output());
      Absence absence = new Absence(work, api(), prefix, delete);
      Sync sync = new Sync(work, target, reload, absence, absence(), output());
      if (once) {
        updateOnce(watch, target, sync, location);
      } else {
        lockstep().onConnectionChange(this::report);
        sync.follow(watch, stop);
      }
    }
    return ExitStatus.OK;
  }

  private void updateOnce(Watch watch, Target target, Sync sync, Location location)
      throws InterruptedException {
    WatchEvent state = watch.poll(settings().timeout()).orElse(null);
    if (state == null) {
      throw new CommandException(
          ExitStatus.UNREACHABLE, "no node has sent all keys in time: give a longer --timeout");
    }
    sync.accept(state);
    if (target.isEmpty() && !delete && !Files.exists(location.target())) {
      throw CommandException.refused(
          absence() + ", so " + to + " was not created: write the keys first, or give --delete");
    }
    CommandException failure = sync.update();
    if (failure != null) {
      throw failure;
    }
  }

  private String absence() {
    return prefix
        ? "the prefix '" + name + "' has no key that gives a file"
        : "the key '" + name + "' does not exist";
  }

  /** Only the client's thread for listeners calls this. */
  private void report(ConnectionState state) {
    if (state == ConnectionState.DISCONNECTED) {
      output().warn("no node with a leader responds: " + to + " stays as it is until one does");
    } else if (connection != state) {
      output().note("the cluster responds again");
    }
    connection = state;
  }
}
