package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.SmallFiles;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for users. */
public final class UserCommands {
  static final String USERS = "/v1/users";

  private UserCommands() {}

  private static Table table(List<Json> users) {
    Table table = new Table("USER", "ROLES", "TOKENS", "PASSWORD");
    for (Json user : users) {
      table.row(
          user.text("user"),
          AdminCommand.joined(user, "roles"),
          user.list("tokens").size(),
          user.flag("password") ? "yes" : "no");
    }
    return table;
  }

  /** {@code user list}. */
  @Command(description = "List the users.")
  public static final class ListAll extends AdminCommand {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      List<Json> users = getAll(() -> consistency.addTo(ApiRequest.get(USERS)), "users");
      output().result(Json.object().put("users", users), table(users));
      return ExitStatus.OK;
    }
  }

  /** {@code user get}. */
  @Command(description = "Show a user.")
  public static final class Get extends AdminCommand {
    @Parameters(paramLabel = "USER", description = "The name of the user.")
    String name = "";

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json user = get(path(USERS, name), consistency);
      output().result(user, table(List.of(user)));
      return ExitStatus.OK;
    }
  }

  /** {@code user put}. */
  @Command(
      description = {
        "Create a user, or replace its roles.",
        "Its auth tokens stay. The role root may do everything."
      },
      footer = {
        "",
        "Example, for the first administrator:",
        "  sudo lockstep user put alice --roles root --socket /var/lib/lockstep/n1/admin.sock"
      })
  public static final class Put extends AdminCommand {
    @Parameters(paramLabel = "USER", description = "The name of the user.")
    String name = "";

    @Option(
        names = "--roles",
        paramLabel = "ROLES",
        required = true,
        description = "All roles of the user, separated by commas. An empty text gives it none.")
    String roles = "";

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description =
            "A file whose first line is the password for clients of etcd. Default:"
                + " keep the present one.")
    @Nullable Path passwordFile;

    @Override
    protected int run() throws IOException {
      Json body = Json.object().put("roles", split(roles));
      if (passwordFile != null) {
        String password = SmallFiles.read(passwordFile).lines().findFirst().orElse("");
        if (password.isEmpty()) {
          throw CommandException.usage(
              "the first line of " + passwordFile + " is empty: write the password there");
        }
        body.put("password", password);
      }
      Json user = put(path(USERS, name), body);
      for (Json role : user.list("unknown_roles")) {
        output()
            .warn(
                "the role "
                    + role.asText()
                    + " does not exist: check its name, or create it with 'lockstep role put'");
      }
      String given = joined(user, "roles");
      output()
          .result(
              user,
              "The user "
                  + name
                  + " has "
                  + (given.isEmpty() ? "no roles." : "the roles " + given + "."));
      return ExitStatus.OK;
    }
  }

  /** {@code user delete}. */
  @Command(description = "Delete a user with its auth tokens.")
  public static final class Delete extends AdminCommand {
    @Parameters(paramLabel = "USER", description = "The name of the user.")
    String name = "";

    @Override
    protected int run() {
      output().result(delete(path(USERS, name)), "Deleted the user " + name + ".");
      return ExitStatus.OK;
    }
  }
}
