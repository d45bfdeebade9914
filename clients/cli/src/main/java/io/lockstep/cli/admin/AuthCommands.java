package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Permissions;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for the mode of permissions. */
public final class AuthCommands {
  private static final String AUTH = "/v1/auth";

  private AuthCommands() {}

  /** {@code auth status}. */
  @Command(
      description = {
        "Show your user and the mode of permissions.",
        "Administrators also see the requests to this node that had no permission."
      })
  public static final class Status extends AdminCommand {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json auth = get(AUTH, consistency);
      if (output().isJson()) {
        output().json(auth);
        return ExitStatus.OK;
      }
      output().line("User  " + auth.text("user"));
      output().line("Mode  " + auth.text("mode"));
      if (!auth.list("would_refuse").isEmpty()) {
        output().line("");
        output().print(withoutPermission(auth.list("would_refuse")));
      }
      return ExitStatus.OK;
    }

    private static Table withoutPermission(List<Json> requests) {
      Table table = new Table("USER", "ADDRESS", "REQUESTS", "ROUTE", "NEEDS", "NAMES");
      for (Json request : requests) {
        Json needs = request.get("needs");
        table.row(
            request.text("user"),
            request.text("address"),
            request.number("count"),
            request.text("route"),
            needs.text("on") + ":" + needs.text("may"),
            Permissions.names(needs));
      }
      return table;
    }
  }

  /** {@code auth mode}. */
  @Command(description = "Set the mode of permissions.")
  public static final class SetMode extends AdminCommand {
    enum Mode {
      OFF,
      OBSERVE,
      ENFORCE,
      TRUST_LOOPBACK;

      @Override
      public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
      }
    }

    @Parameters(
        paramLabel = "MODE",
        description =
            "off allows every request. observe allows every request too, but lists those that"
                + " lack a permission. enforce refuses such requests. trust-loopback refuses them"
                + " too, but allows requests without credentials from root or the node's system"
                + " user, at a loopback port without TLS.")
    Mode mode = Mode.OFF;

    @Override
    protected int run() {
      Json body = Json.object().put("mode", mode.toString());
      Json result = post(AUTH, body, Retry.REPEATABLE);
      output().result(result, "The mode of permissions is " + result.text("mode") + ".");
      return ExitStatus.OK;
    }
  }
}
