package io.lockstep.cli;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.ExitStatus;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Prints the manual page, which it builds from the table of commands. */
@Command(
    description = "Print the manual page in roff.",
    footer = {"", "Example:", "  lockstep manual | man -l -"})
final class ManualCommand extends BaseCommand {
  private static final String START =
      """
      .TH LOCKSTEP 1 "" Lockstep "User Commands"
      .nh
      .ad l
      .SH NAME
      lockstep \\- use and administer a Lockstep cluster
      .SH SYNOPSIS
      .B lockstep
      COMMAND [OPTIONS]
      .SH DESCRIPTION
      Lockstep is a coordination service with keys, leases, locks and elections.
      This page describes the commands that talk to a cluster.
      The packages of the server also have the commands up, node, restore, recover and certs,
      whose options \\fBlockstep COMMAND \\-\\-help\\fR lists.
      .PP
      A duration is a number and a unit, such as 500ms, 30s, 1h30m or 7d.
      """;

  private static final String END =
      """
      .SH ENVIRONMENT
      .TP
      .B LOCKSTEP_ENDPOINTS, LOCKSTEP_CERTS, LOCKSTEP_TIMEOUT, LOCKSTEP_CLIENT_CONFIG
      The defaults of the options with these names. They have priority over the file of settings.
      .TP
      .B LOCKSTEP_AUTH_TOKEN
      The auth token of a user.
      .TP
      .B NO_COLOR
      Turns colours off.
      .SH FILES
      .TP
      .I \\(ti/.config/lockstep/client.properties
      Lines of name=value for endpoints, certs, auth\\-token\\-file and timeout.
      .SH EXIT STATUS
      A command that runs another command returns the status of that one. Otherwise:
      """;

  @Override
  protected int run() {
    START.lines().forEach(output()::line);
    output().line(".SH COMMON OPTIONS");
    text("All commands that talk to a cluster have these options.");
    Help.commonOptions().forEach(this::argument);
    output().line(".SH COMMANDS");
    Commands.TABLE.stream().filter(entry -> entry.type() != null).forEach(this::command);
    END.lines().forEach(output()::line);
    item("0", "Success.");
    item("1", "The cluster refused the request, or the object does not exist.");
    item("2", "An argument, a setting or an input file is wrong.");
    item("69", "No node or no leader responded in time.");
    item("75", "Another client holds the grant, or the cluster is busy.");
    item("76", "The grant was lost.");
    item("77", "The credentials are not valid, or lack a permission.");
    return ExitStatus.OK;
  }

  private void command(Entry entry) {
    CommandLine parser = Parser.of(entry);
    CommandSpec spec = parser.getCommandSpec();
    output().line(".SS " + escape(Help.synopsis(parser)));
    Help.lines(spec.usageMessage().description()).forEach(this::text);
    Help.ownArguments(spec).forEach(this::argument);
    List<String> footer = Help.lines(spec.usageMessage().footer());
    if (!footer.isEmpty()) {
      output().line(".PP");
      output().line(".nf");
      footer.forEach(this::text);
      output().line(".fi");
    }
  }

  private void argument(ArgSpec argument) {
    item(Help.label(argument), String.join(" ", Help.lines(argument.description())));
  }

  private void item(String label, String description) {
    output().line(".TP");
    output().line(".B " + escape(label));
    text(description);
  }

  /** The character of zero width keeps a leading dot from starting a request of roff. */
  private void text(String line) {
    output().line("\\&" + escape(line));
  }

  private static String escape(String text) {
    return text.replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("\"", "\\(dq")
        .replace("~", "\\(ti");
  }
}
