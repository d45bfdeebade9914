package io.lockstep.cli.history;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Lists past changes, the newest first. */
public abstract class ChangeListCommand extends ClusterCommand {
  @Option(
      names = "--since",
      paramLabel = "WHEN",
      description = "List only the changes after " + PastPoint.FORMS + ".")
  protected @Nullable String since;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "List at most this many changes (default: 100).")
  int limit = 100;

  /** The request that selects the keys, the group or the nodes. */
  protected abstract ApiRequest request();

  /** The table for the changes in a response. */
  protected abstract Table table(Json response, Times times);

  /** The position before which the list ends; null for the present. */
  protected @Nullable String end(Times times) {
    return null;
  }

  /** Writes further messages after the table. */
  protected void addNotes(Json response) {}

  @Override
  protected int run() throws IOException {
    return list();
  }

  protected final int list() {
    if (limit < 1) {
      throw CommandException.usage("--limit is " + limit + ": give at least 1");
    }
    Times times = Times.of(invocation());
    PastPoint start = since == null ? null : PastPoint.parse("--since", since, times);
    Json response = Pages.readChanges(api(), () -> requestSince(start), end(times), limit);
    if (start != null) {
      start.refuseIfMeantAsTime(response);
    }
    if (output().isJson()) {
      output().json(response);
      return ExitStatus.OK;
    }
    Table table = table(response, times);
    if (start != null) {
      output().note("changes since " + start.text());
    }
    output().print(table);
    output().flush();
    if (response.flag("more")) {
      output().note("listed the newest " + limit + " changes: a higher --limit lists more");
    } else if (start == null
        ? response.number("oldest_revision") > 1
        : !response.flag("complete")) {
      output().note(Fields.historyStart(response, times) + ", and earlier changes are unknown");
    }
    addNotes(response);
    return ExitStatus.OK;
  }

  private ApiRequest requestSince(@Nullable PastPoint start) {
    ApiRequest request = request().query("order", "newest");
    return start == null ? request : start.addTo(request, "since", "since_time");
  }

  /**
   * The cells for the values before and after a change. Of long values they show the difference.
   */
  protected static ValueCells cells(Json change) {
    Bytes before = Fields.bytes(change.get("previous"), "value");
    Bytes after = Fields.bytes(change, "value");
    if (before.size() == 0 || after.size() == 0 || before.equals(after)) {
      return new ValueCells(Fields.preview(before), Fields.preview(after));
    }
    ValueDifference difference = ValueDifference.of(before, after);
    return new ValueCells(
        Fields.cut(String.join("\n", difference.before()), before),
        Fields.cut(String.join("\n", difference.after()), after));
  }

  public record ValueCells(String previous, String value) {}
}
