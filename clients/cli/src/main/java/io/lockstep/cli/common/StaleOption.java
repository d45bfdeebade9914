package io.lockstep.cli.common;

import io.lockstep.client.ApiRequest;
import picocli.CommandLine.Option;

/** The option of reads that also work without a leader. */
public final class StaleOption {
  @Option(
      names = "--stale",
      description =
          "Read the state of one node, which may be out of date. This also works without a leader.")
  public boolean stale;

  public ApiRequest addTo(ApiRequest request) {
    return request.query("consistency", stale ? "stale" : null);
  }
}
