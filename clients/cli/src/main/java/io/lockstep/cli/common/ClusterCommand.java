package io.lockstep.cli.common;

import io.lockstep.client.Lockstep;
import io.lockstep.client.internal.Api;
import io.lockstep.client.internal.Client;
import io.lockstep.client.internal.Settings;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that talks to a cluster, and so has the common options. */
public abstract class ClusterCommand extends BaseCommand {
  @Mixin final CommonOptions common = new CommonOptions();

  private @Nullable String owner;
  private @Nullable Settings settings;
  private @Nullable Client client;

  /** The client. The first call creates it, and the end of the command closes it. */
  protected final Lockstep lockstep() {
    return client();
  }

  /** The request layer of the client, for operations that its public API lacks. */
  protected final Api api() {
    return client().api();
  }

  /** The settings from the options, the environment and the file. */
  protected final Settings settings() {
    if (settings == null) {
      Settings.Builder builder = common.settings(invocation());
      if (owner != null) {
        builder.owner(owner);
      }
      settings = builder.build(Map.of());
    }
    return settings;
  }

  /** Names the holder of grants. Call it before the first use of the client. */
  protected final void setOwner(String owner) {
    this.owner = owner;
  }

  /** Runs the listener when an acquire begins to wait for other holders. */
  protected final void onQueued(Runnable listener) {
    client().onQueued(listener);
  }

  private Client client() {
    if (client == null) {
      client = new Client(settings());
    }
    return client;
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
