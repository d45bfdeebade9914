package io.lockstep.cli.history;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep compact}. */
@Command(
    description = {
      "Discard old history now, to free its space.",
      "Reads, watches and reverts cannot go back to the discarded revisions. The newest"
          + " revisions stay, as many as the limit history_revisions_min says. The cluster"
          + " also compacts by itself."
    },
    footer = "Example: lockstep compact --before 1h")
public final class CompactCommand extends AdminCommand {
  @Option(
      names = "--before",
      paramLabel = "WHEN",
      required = true,
      description = "The oldest state to keep: " + PastPoint.FORMS + ".")
  String before = "";

  @Override
  protected int run() {
    PastPoint point = PastPoint.parse("--before", before, Times.of(invocation()));
    point.refuseIfMeantAsTime(get("/v1/cluster"));
    ApiRequest request = ApiRequest.delete("/v1/cluster/history").retry(Retry.REPEATABLE);
    send(point.addTo(request, "before_revision", "before_time"));
    // After this linearizable read, the node's status includes the compaction.
    long kept = get("/v1/cluster/limits").number("history_revisions_min");
    Json cluster = get("/v1/cluster");
    long revision = cluster.number("revision");
    long oldest = cluster.number("oldest_revision");
    String text = "The history begins at revision " + oldest + ".";
    if (revision - oldest < kept) {
      text += " The newest " + kept + " revisions stay (history_revisions_min).";
    }
    output().result(Json.object().put("oldest_revision", oldest).put("revision", revision), text);
    return ExitStatus.OK;
  }
}
