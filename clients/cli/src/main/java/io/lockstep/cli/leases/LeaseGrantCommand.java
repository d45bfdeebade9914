package io.lockstep.cli.leases;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep lease grant}. */
@Command(
    description = "Create a lease and print its id.",
    footer = "Example: lockstep kv put workers/db1 up --lease $(lockstep lease grant --ttl 1m)")
public final class LeaseGrantCommand extends ClusterCommand {
  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "The time after which the lease ends without a renewal (default: 15s).")
  @Nullable Duration ttl;

  @Option(
      names = "--label",
      paramLabel = "NAME=VALUE",
      description = "A label for the lease. You can repeat this option.")
  @Nullable Map<String, String> labels;

  @Override
  protected int run() {
    Json body = Json.object().put("ttl", ttl).put("labels", labels);
    Json lease = api().call(ApiRequest.post("/v1/leases").body(body)).json();
    output().result(lease, lease.text("id"));
    return ExitStatus.OK;
  }
}
