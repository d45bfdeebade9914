package io.lockstep.cli.keys;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Input;
import io.lockstep.cli.common.StrictText;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code lockstep txn}. */
@Command(
    description = {
      "Run a transaction.",
      "The file has the JSON of POST /v1/txn. The exit status is 1 if a condition does not"
          + " hold, even if the steps of \"else\" ran. If a long response gets lost, the"
          + " transaction is still applied once, but the results of its steps are missing. If"
          + " the command then cannot tell which branch has run, the exit status is 74."
    },
    footer = "Example: echo '{\"then\":[{\"add\":\"visits\",\"delta\":1}]}' | lockstep txn -")
public final class TxnCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "FILE",
      description = "The file, or - for the standard input.",
      converter = CallerBytes.Any.class)
  String file = "";

  @Mixin final GuardOptions guards = new GuardOptions();

  @Override
  protected int run() throws IOException {
    Json transaction = read();
    Json result = send(transaction);
    if (result.text("outcome", "").equals("applied")) {
      return reportWithoutResults(transaction, result);
    }
    String branch = result.text("branch");
    if (output().isJson()) {
      output().json(result);
    } else {
      output().line("Ran \"" + branch + "\" at revision " + result.number("revision") + ".");
      Table table = new Table("STEP", "KEY", "RESULT");
      result.list("results").forEach(step -> addRows(table, step));
      output().print(table);
    }
    return branch.equals("then") ? ExitStatus.OK : ExitStatus.REFUSED;
  }

  /** A refusal shows the condition or step that the node names by its position. */
  private Json send(Json transaction) {
    try {
      return api().call(guards.addTo(ApiRequest.post("/v1/txn")).body(transaction)).json();
    } catch (LockstepException e) {
      Json problem = e.problem();
      String list = problem.text("branch", "if");
      int position = (int) problem.number(problem.has("branch") ? "operation" : "condition", -1);
      if (position < 0) {
        throw e;
      }
      Bytes item = Bytes.of(withoutValue(transaction.list(list).get(position)).toString());
      CommandException failure = Failures.of(e);
      throw new CommandException(
          failure.status(),
          "%s[%s] %s: %s".formatted(list, position, Fields.preview(item), failure.getMessage()));
    }
  }

  /** A value may be a secret, and errors go into logs. */
  private static Json withoutValue(Json item) {
    Json shown = Json.object();
    item.fields().forEach((name, field) -> shown.put(name, isValue(name) ? "..." : field));
    return shown;
  }

  private static boolean isValue(String field) {
    return field.startsWith("value");
  }

  /** Of a long response, the cluster stores only the outcome and the revision for a retry. */
  private int reportWithoutResults(Json transaction, Json outcome) {
    boolean onlyThen = transaction.list("if").isEmpty() || transaction.list("else").isEmpty();
    String revision = " at revision " + outcome.number("revision");
    String lost =
        "the transaction was applied"
            + revision
            + ", but its response got lost and was too long"
            + " to store";
    String remedy = ": read the keys with 'lockstep kv get', and do not repeat the transaction";
    if (!onlyThen) {
      output().result(outcome, "Ran \"then\" or \"else\"" + revision + ".");
      throw new CommandException(
          ExitStatus.BRANCH_UNKNOWN, lost + ", so its branch is unknown" + remedy);
    }
    output().result(outcome.put("branch", "then"), "Ran \"then\"" + revision + ".");
    output().warn(lost + remedy);
    return ExitStatus.OK;
  }

  private Json read() throws IOException {
    byte[] bytes = Input.read(file, invocation(), Input.BODY_BYTES_MAX);
    try {
      return Json.parse(StrictText.decode(bytes));
    } catch (CharacterCodingException e) {
      throw CommandException.usage(
          Input.name(file) + " has " + Input.NOT_UTF_8 + ". Nothing was changed");
    } catch (IllegalArgumentException e) {
      // Jackson names the start of an open bracket in words that are meant for programmers.
      String cause = String.valueOf(e.getMessage()).replaceFirst(" \\([^(]*\\[Source.*]\\)", "");
      throw CommandException.usage(
          Input.name(file) + " is not JSON: " + cause + ". Nothing was changed");
    }
  }

  private static void addRows(Table table, Json result) {
    // The first field of a result has the name of its step.
    String step = result.fields().keySet().iterator().next().replace("_b64", "");
    Bytes key = Fields.bytes(result, step);
    if (result.has("count")) {
      int shown = result.list("items").size() + result.list("keys").size();
      table.row(step, key, shown + " of " + Text.count(result.number("count"), "key"));
      result.list("items").forEach(item -> table.row(step, Fields.key(item), value(item)));
      result.list("keys").forEach(item -> table.row(step, Fields.key(item), null));
      return;
    }
    String summary =
        switch (step) {
          case "put" -> result.flag("created") ? "created" : "replaced";
          case "delete" ->
              Text.count(result.number("deleted"), "key")
                  + (result.flag("more") ? ", more remain" : "");
          default -> step.equals("get") && !result.flag("found") ? "(not found)" : value(result);
        };
    table.row(step, key, summary);
  }

  private static String value(Json result) {
    return Fields.preview(Fields.bytes(result, "value"));
  }
}
