package io.lockstep.cli.leases;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep lease list}. */
@Command(description = "List the leases with their users, owners and contents, the oldest first.")
public final class LeaseListCommand extends AdminCommand {
  @Option(names = "--mine", description = "List only your own leases. This needs no permission.")
  boolean mine;

  @Option(
      names = "--label",
      paramLabel = "NAME[=VALUE]",
      description = "List only the leases with this label.")
  @Nullable String label;

  @Mixin final StaleOption consistency = new StaleOption();

  @Override
  @SuppressWarnings("try") // The progress report only needs to be closed.
  protected int run() {
    List<Json> leases;
    try (Progress progress = output().progress(() -> "reading the list")) {
      leases = readableLeases();
    }
    if (output().isJson()) {
      output().json(Json.object().put("leases", leases));
    } else {
      output().print(table(leases));
    }
    return ExitStatus.OK;
  }

  private List<Json> readableLeases() {
    try {
      return getAll(this::request, "leases");
    } catch (LockstepException refused) {
      if (mine || !refused.code().equals("forbidden")) {
        throw refused;
      }
      output().note("this lists only your own leases, because you lack the permission lease:read");
      mine = true;
      return getAll(this::request, "leases");
    }
  }

  private ApiRequest request() {
    ApiRequest request = consistency.addTo(ApiRequest.get("/v1/leases"));
    return request.query("mine", mine ? true : null).query("label", label);
  }

  static Table table(List<Json> leases) {
    Table table = new Table("ID", "TTL", "EXPIRES", "KEYS", "LABELS", "USER", "OWNER", "CONTENTS");
    for (Json lease : leases) {
      StringJoiner labels = new StringJoiner(",");
      lease.get("labels").fields().forEach((name, text) -> labels.add(name + "=" + text.asText()));
      table.row(
          lease.text("id"),
          Fields.duration(lease, "ttl_ms"),
          Fields.duration(lease, "expires_in_ms"),
          lease.number("key_count"),
          labels,
          Fields.text(lease, "user"),
          Fields.text(lease, "owner"),
          contents(lease));
    }
    return table;
  }

  private static String contents(Json lease) {
    StringJoiner text = new StringJoiner(", ");
    List<Json> shown = lease.list("preview");
    for (Json item : shown) {
      String name = Fields.preview(Fields.bytes(item, "name"));
      text.add((item.flag("waiting") ? "waits for " : "") + item.text("kind") + " " + name);
    }
    long others = lease.number("key_count") + lease.number("lock_count", 0) - shown.size();
    return others > 0 && !shown.isEmpty() ? text + " and " + others + " more" : text.toString();
  }
}
