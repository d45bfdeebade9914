package io.lockstep.cli.common;

import io.lockstep.client.ClientSettings;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Lockstep;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that talks to a cluster, and so has the common options. */
public abstract class ClusterCommand extends BaseCommand {
  @Mixin final CommonOptions common = new CommonOptions();

  private @Nullable String owner;
  private @Nullable ClientSettings settings;
  private @Nullable Lockstep client;
  private volatile Runnable onQueued = () -> {};

  /** The client. The first call creates it, and the end of the command closes it. */
  protected final Lockstep lockstep() {
    if (client == null) {
      client = settings().connect();
    }
    return client;
  }

  /** The routes of the HTTP API, for commands that print the node's own JSON. */
  protected final HttpApi api() {
    return lockstep().http();
  }

  /** The settings from the options, the environment and the file. */
  protected final ClientSettings settings() {
    if (settings == null) {
      Lockstep.Builder builder = common.settings(invocation());
      if (owner != null) {
        builder.owner(owner);
      }
      settings = builder.onQueued(() -> onQueued.run()).settings();
    }
    return settings;
  }

  /** Names the holder of grants. Call it before the first use of the client. */
  protected final void setOwner(String owner) {
    this.owner = owner;
  }

  /** Runs the listener when an acquire begins to wait for other holders. */
  protected final void onQueued(Runnable listener) {
    onQueued = listener;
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
