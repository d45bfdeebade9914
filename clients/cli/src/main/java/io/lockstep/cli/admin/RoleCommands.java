package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Permissions;
import io.lockstep.cli.common.SmallFiles;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.client.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for roles. */
public final class RoleCommands {
  private static final String ROLES = "/v1/roles";
  private static final String ON_TREE = "tree_permissions";

  private RoleCommands() {}

  private static Table table(List<Json> roles) {
    Table table = new Table("ROLE", "ON", "MAY", "NAMES");
    for (Json role : roles) {
      List<Json> permissions = new ArrayList<>(role.list("permissions"));
      permissions.addAll(role.list(ON_TREE));
      if (permissions.isEmpty()) {
        table.row(role.text("role"), null, null, null);
      }
      for (Json permission : permissions) {
        table.row(
            role.text("role"),
            permission.text("on"),
            AdminCommand.joined(permission, "may"),
            Permissions.names(permission));
      }
    }
    return table;
  }

  /** {@code role list}. */
  @Command(description = "List the roles with their permissions.")
  public static final class ListAll extends AdminCommand {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json roles = get(ROLES, consistency);
      output().result(roles, table(roles.list("roles")));
      return ExitStatus.OK;
    }
  }

  /** {@code role get}. */
  @Command(description = "Show the permissions of a role.")
  public static final class Get extends AdminCommand {
    @Parameters(paramLabel = "ROLE", description = "The name of the role.")
    String name = "";

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json role = get(path(ROLES, name), consistency);
      output().result(role, table(List.of(role)));
      return ExitStatus.OK;
    }
  }

  /** {@code role put}. */
  @Command(
      description = "Create a role, or replace all its permissions.",
      footer = {
        "",
        "Example:",
        "  lockstep role put billing --allow 'key:read,write:billing/*' --allow lease:write"
      })
  public static final class Put extends AdminCommand {
    @Parameters(paramLabel = "ROLE", description = "The name of the role.")
    String name = "";

    @Option(
        names = "--allow",
        paramLabel = "KIND:VERBS[:NAME]",
        description =
            "A permission. You can repeat this option. KIND is key, lock, semaphore, election,"
                + " sequence, worker, fence, latch, once, shard, tree, lease, cluster, backup or"
                + " user. The KIND app stands for all kinds from key to shard in this list. With"
                + " the verb write, app also covers leases. VERBS are read, write and admin,"
                + " separated by commas. A NAME that ends with * is a prefix. For the tree, /app/*"
                + " covers the znode /app and all below it. Default: all names.")
    List<String> allowed = new ArrayList<>();

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description =
            "Permissions in JSON, as 'lockstep role get -o json' prints them."
                + " --allow adds to them.")
    @Nullable Path file;

    @Override
    protected int run() throws IOException {
      if (allowed.isEmpty() && file == null) {
        throw CommandException.usage("the role needs permissions: give --allow or --file");
      }
      Json wanted = file == null ? Json.object().put("permissions", Json.array()) : read(file);
      allowed.forEach(text -> Permissions.parse(text).forEach(wanted.get("permissions")::add));
      Json role = put(path(ROLES, name), wanted);
      output().result(role, table(List.of(role)));
      return ExitStatus.OK;
    }

    private static Json read(Path file) throws IOException {
      String remedy = ": write it as 'lockstep role get -o json' prints it";
      Json role;
      try {
        role = Json.parse(SmallFiles.read(file));
      } catch (IllegalArgumentException e) {
        throw CommandException.usage(file + " is not JSON (" + e.getMessage() + ")" + remedy);
      }
      Json permissions = role.get("permissions");
      if (!permissions.isArray()) {
        throw CommandException.usage(file + " has no array \"permissions\"" + remedy);
      }
      role.list(ON_TREE).forEach(permissions::add);
      role.fields().keySet().removeAll(List.of("role", ON_TREE));
      return role;
    }
  }

  /** {@code role delete}. */
  @Command(description = "Delete a role, and take it away from its users.")
  public static final class Delete extends AdminCommand {
    @Parameters(paramLabel = "ROLE", description = "The name of the role.")
    String name = "";

    @Override
    protected int run() {
      output().result(delete(path(ROLES, name)), "Deleted the role " + name + ".");
      return ExitStatus.OK;
    }
  }
}
