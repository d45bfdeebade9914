package io.lockstep.http;

import java.util.List;

/** Lists the files that the console's page loads. The node serves no others. */
final class ConsoleFiles {
  /** The directory of the files, below {@link DocsResource#PREFIX} and in the class path. */
  static final String DIRECTORY = "console/";

  static final List<String> NAMES =
      List.of(
          "access.js",
          "api.js",
          "app.js",
          "backups.js",
          "changes.js",
          "charts.js",
          "command.js",
          "css/app.css",
          "css/base.css",
          "css/charts.css",
          "css/command.css",
          "css/diff.css",
          "css/health.css",
          "css/jobs.css",
          "css/keys.css",
          "css/overview.css",
          "css/roles.css",
          "css/shard-grid.css",
          "css/sign-in.css",
          "css/timeline.css",
          "css/ui.css",
          "css/value.css",
          "dialog.js",
          "diff.js",
          "edit.js",
          "format.js",
          "health.js",
          "icon.svg",
          "jobs.js",
          "key.js",
          "keys.js",
          "leases.js",
          "lib/hooks.js",
          "lib/htm.js",
          "lib/preact.js",
          "lib/uplot.css",
          "lib/uplot.js",
          "live.js",
          "lock-problems.js",
          "lock.js",
          "locks.js",
          "metrics.js",
          "names.js",
          "overview.js",
          "permissions.js",
          "revert.js",
          "roles.js",
          "route.js",
          "shard-actions.js",
          "shard-grid.js",
          "shard-group.js",
          "shards.js",
          "sign-in.js",
          "timeline.js",
          "tokens.js",
          "tree-api.js",
          "tree-edit.js",
          "tree-history.js",
          "tree-sessions.js",
          "tree.js",
          "ui.js",
          "usage.js",
          "users.js",
          "value.js");

  private ConsoleFiles() {}
}
