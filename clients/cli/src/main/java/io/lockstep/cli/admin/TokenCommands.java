package io.lockstep.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.PrivateFile;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the tokens that authenticate users. */
public final class TokenCommands {
  private TokenCommands() {}

  /** {@code token create}. */
  @Command(
      description = {
        "Create an auth token for a user.",
        "The cluster stores only a hash, so it cannot show the auth token again."
      },
      footer = {
        "",
        "Example:",
        "  lockstep token create billing --label production --ttl 90d --out billing.token"
      })
  public static final class Create extends AdminCommand {
    @Parameters(paramLabel = "USER", description = "The name of the user.")
    String user = "";

    @Option(
        names = "--out",
        paramLabel = "FILE",
        description = "Write the auth token to this file, with mode 600. Default: print it.")
    @Nullable Path file;

    @Option(
        names = "--label",
        paramLabel = "TEXT",
        description = "A note that says what the auth token is for.")
    @Nullable String label;

    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        description = "The time after which the auth token expires. Default: it never expires.")
    @Nullable Duration ttl;

    @Option(
        names = "--roles",
        paramLabel = "ROLES",
        description = "Limit the auth token to these roles of the user, separated by commas.")
    @Nullable String roles;

    @Override
    protected int run() throws IOException {
      if (roles != null && split(roles).isEmpty()) {
        throw CommandException.usage(
            "--roles is empty: name a role, or omit it for all roles of the user");
      }
      if (file == null) {
        Json token = issue();
        output().result(token, token.text("token"));
        return ExitStatus.OK;
      }
      try (PrivateFile out = PrivateFile.create(file)) {
        Json token = issue();
        out.stream().write((token.text("token") + "\n").getBytes(UTF_8));
        out.commit();
        token.fields().remove("token");
        output()
            .result(
                token.put("file", file.toString()),
                "Wrote the auth token " + token.text("id") + " of " + user + " to " + file + ".");
      }
      return ExitStatus.OK;
    }

    private Json issue() {
      Json body =
          Json.object()
              .put("label", label)
              .put("ttl", ttl)
              .put("roles", roles == null ? null : split(roles));
      return post(path(UserCommands.USERS, user) + ":issue", body, Retry.AT_MOST_ONCE);
    }
  }

  /** {@code token list}. */
  @Command(description = "List the auth tokens of a user, without their secrets.")
  public static final class ListAll extends AdminCommand {
    @Parameters(paramLabel = "USER", description = "The name of the user.")
    String user = "";

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      List<Json> tokens = get(path(UserCommands.USERS, user), consistency).list("tokens");
      Table table = new Table("ID", "ROLES", "EXPIRES IN", "LABEL");
      for (Json token : tokens) {
        table.row(
            token.text("id"),
            token.list("roles").isEmpty() ? "(all)" : joined(token, "roles"),
            token.has("expires_in_ms")
                ? Durations.format(Duration.ofMillis(token.number("expires_in_ms")))
                : "never",
            token.text("label", ""));
      }
      output().result(Json.object().put("tokens", tokens), table);
      return ExitStatus.OK;
    }
  }

  /** {@code token revoke}. */
  @Command(description = "Revoke an auth token.")
  public static final class Revoke extends AdminCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    String user = "";

    @Parameters(
        index = "1",
        paramLabel = "ID",
        description = "The id that 'lockstep token list' shows.")
    String id = "";

    @Override
    protected int run() {
      Json deleted =
          delete(path(UserCommands.USERS, user) + "?token=" + ApiRequest.escape(required(id)));
      output().result(deleted, "Revoked the auth token " + id + " of " + user + ".");
      return ExitStatus.OK;
    }
  }
}
