package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import picocli.CommandLine.Option;

/** The options of a command that shows a change and asks before it applies it. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  boolean yes;

  @Option(names = "--dry-run", description = "Only show what would change, and change nothing.")
  public boolean dryRun;

  /** Throws a usage error if the command would have to ask in the middle of JSON. */
  public void check(Output output) {
    if (output.isJson() && !yes && !dryRun) {
      throw CommandException.usage("with -o json the command cannot ask: add --dry-run or --yes");
    }
  }

  /** Throws unless the user agrees to revert {@code subject}. */
  public void require(String subject, Invocation invocation, Output output) throws IOException {
    require("Revert " + subject, "reverted", invocation, output);
  }

  /** Throws unless the user agrees. {@code participle} completes "nothing was". */
  public void require(String question, String participle, Invocation invocation, Output output)
      throws IOException {
    if (yes) {
      return;
    }
    output.prompt(question + "? [y/N] ");
    String answer = new BufferedReader(new InputStreamReader(invocation.in(), UTF_8)).readLine();
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw CommandException.refused("nothing was " + participle + ": answer y, or add --yes");
    }
  }
}
