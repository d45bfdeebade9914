package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Input;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep kv add}. */
@Command(
    description = {
      "Add to a counter, and print the sum.",
      "If the sum would be below --min or above --max, the counter does not change, and the"
          + " exit status is 1."
    },
    footer = "Example, a rate limit: lockstep kv add rate/ann 1 --max 100 --ttl 1m")
public final class AddCommand extends ClusterCommand {
  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The counter. A key that does not exist counts as 0.",
      converter = CallerBytes.Any.class)
  String key = "";

  @Parameters(index = "1", paramLabel = "DELTA", description = "The number to add, such as -1.")
  long delta;

  @Option(names = "--min", paramLabel = "N", description = "The least sum to accept.")
  @Nullable Long min;

  @Option(names = "--max", paramLabel = "N", description = "The greatest sum to accept.")
  @Nullable Long max;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "If the key is new or has no lease, delete it after this time.")
  @Nullable Duration ttl;

  @Mixin final GuardOptions guards = new GuardOptions();

  @Override
  protected int run() {
    Json body =
        Json.object()
            .put("delta", Long.toString(delta))
            .put("min", Objects.toString(min, null))
            .put("max", Objects.toString(max, null))
            .put("ttl", ttl);
    String name = Input.argument(key, "use 'lockstep txn' for a key that is not text").text();
    ApiRequest request =
        ApiRequest.post("/v1/counters/" + ApiRequest.escape(name) + ":add").body(body);
    Json result = api().call(guards.addTo(request)).json();
    output().result(result, result.text("value"));
    return ExitStatus.OK;
  }
}
