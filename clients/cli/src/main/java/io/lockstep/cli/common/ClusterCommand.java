package io.lockstep.cli.common;

import io.lockstep.client.ClientSettings;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that talks to a cluster, and so has the common options. */
public abstract class ClusterCommand extends BaseCommand {
  @Mixin final CommonOptions common = new CommonOptions();

  private @Nullable String owner;
  private @Nullable Duration timeoutMax;
  private @Nullable ClientSettings settings;
  private @Nullable Lockstep client;
  private volatile Runnable onQueued = () -> {};

  /** The client. The first call creates it, and the end of the command closes it. */
  protected final Lockstep lockstep() {
    if (client == null) {
      ClientSettings checked = settings();
      if (common.socket != null) {
        checkSocket(common.socket);
      }
      client = checked.connect();
    }
    return client;
  }

  /** The routes of the HTTP API, for commands that print the node's own JSON. */
  protected final HttpApi api() {
    return lockstep().http();
  }

  /** The settings of the client. With {@code --socket}, they name only that socket. */
  protected final ClientSettings settings() {
    Path socket = common.socket;
    return socket == null ? networkSettings() : networkSettings().withSocket(socket);
  }

  protected final boolean usesSocket() {
    return common.socket != null;
  }

  /** The settings from the options, the environment and the file, without {@code --socket}. */
  protected final ClientSettings networkSettings() {
    if (settings == null) {
      Lockstep.Builder builder = common.settings(invocation());
      if (owner != null) {
        builder.owner(owner);
      }
      if (timeoutMax != null && builder.settings().timeout().compareTo(timeoutMax) > 0) {
        builder.timeout(timeoutMax);
      }
      settings = builder.onQueued(() -> onQueued.run()).settings();
    }
    return settings;
  }

  /** Names the holder of grants. Call it before the first use of the client. */
  protected final void setOwner(String owner) {
    this.owner = owner;
  }

  /** The owner that the command has set; empty if it has set none. */
  protected final String statedOwner() {
    return owner == null ? "" : owner;
  }

  /** Shortens a longer timeout. Call it before the first use of the client. */
  protected final void limitTimeout(Duration max) {
    timeoutMax = max;
  }

  /** Runs the listener when an acquire begins to wait for other holders. */
  protected final void onQueued(Runnable listener) {
    onQueued = listener;
  }

  /** Names the cause at once. The client would retry until its timeout. */
  private static void checkSocket(Path file) {
    try {
      SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
    } catch (IOException e) {
      String cause = "cannot connect to " + file + " (" + e.getMessage() + "): ";
      throw "Permission denied".equals(e.getMessage())
          ? new CommandException(
              ExitStatus.NO_PERMISSION, cause + "run the command as root or as the node's user")
          : new CommandException(
              ExitStatus.UNREACHABLE, cause + "give the admin.sock of a node that runs");
    }
  }

  @Override
  final boolean wantsJson() {
    return common.format == CommonOptions.Format.JSON;
  }

  @Override
  final void disconnect() {
    if (client != null) {
      client.close();
    }
  }
}
