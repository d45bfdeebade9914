package io.lockstep.cli.tree;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.OptionalDuration;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.common.Times;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show and remove the sessions of ZooKeeper's clients. */
public final class TreeSessionCommands {
  private TreeSessionCommands() {}

  /** ACLs do not apply to sessions, so these commands take no digest credentials. */
  abstract static class OfSessions extends ClusterCommand {
    final TreeApi tree() {
      return new TreeApi(api(), output(), List.of());
    }

    final TreeOutput printer() {
      return new TreeOutput(output(), Times.of(invocation()));
    }
  }

  /** {@code tree sessions}. */
  @Command(
      description = {
        "List the ZooKeeper sessions, or show one with its ephemeral znodes.",
        "The address and the member are those of the ZooKeeper session's latest connection."
      },
      footer = "Example: lockstep tree sessions 0x1a2f")
  public static final class ListOrShow extends OfSessions {
    @Parameters(
        arity = "0..1",
        paramLabel = "SESSION",
        description = "The id of the ZooKeeper session.")
    @Nullable String id;

    @Override
    protected int run() {
      String target = TreeApi.sessions(id);
      String field = id == null ? "sessions" : "ephemerals";
      Json result = tree().readAll(() -> ApiRequest.get(target), field);
      if (output().isJson()) {
        output().json(result);
      } else if (id == null) {
        output().print(TreeOutput.sessions(result.list(field)));
      } else {
        printer().session(result);
      }
      return ExitStatus.OK;
    }
  }

  /** {@code tree holder}. */
  @Command(
      description = {
        "Show the ZooKeeper session that holds a lock or leads an election, and the waiters.",
        "The holder is the znode itself if it is ephemeral, or else its oldest ephemeral child."
            + " That is the child with the lowest sequence number, as in the locks of Curator and"
            + " kazoo. In a read lock or a semaphore, the first waiters can be holders too."
      },
      footer = "Example: lockstep tree holder /locks/orders")
  public static final class Holder extends OfSessions {
    private static final int NODES_SHOWN = 20;

    @Parameters(paramLabel = "PATH", description = "The path of the lock.")
    String path = "";

    @Option(
        names = "--limit",
        paramLabel = "COUNT",
        description = "List at most this many holders and waiters (default: 20).")
    int limit = 20;

    @Override
    protected int run() {
      Json lock = tree().call(tree().get("holders", path).query("limit", TreeApi.limit(limit)));
      List<Json> queue = lock.list("holders");
      if (queue.isEmpty()) {
        output().result(lock, "Nobody holds " + lock.text("path") + ": it has no ephemeral child.");
        return ExitStatus.OK;
      }
      Json holder = queue.get(0);
      // If the session has ended meanwhile, the first response still describes it.
      holder.put("session", tree().sessionIfAlive(holder.get("session").text("id"), NODES_SHOWN));
      if (output().isJson()) {
        output().json(lock);
        return ExitStatus.OK;
      }
      String since = Fields.time(holder, "ctime", Times.of(invocation()));
      output().line(Color.BOLD, "The holder is " + holder.text("path") + ", created " + since);
      printer().session(holder.get("session"));
      if (queue.size() > 1) {
        output().line("");
        output().print(printer().waiters(queue.subList(1, queue.size())));
      }
      long unlisted = lock.number("count") - queue.size();
      if (unlisted > 0) {
        output().line("... and " + Text.count(unlisted, "more waiter") + " (see --limit)");
      }
      return ExitStatus.OK;
    }
  }

  /** {@code tree remove-session}. */
  @Command(
      description = {
        "Remove the ZooKeeper session of a stuck client.",
        "The ZooKeeper session can no longer renew, reconnect or write. Its ephemeral znodes stay"
            + " until its timeout has passed, because the client may rely on them until then.",
        "With --wait, the command waits until these znodes are gone, even during an outage."
            + " It exits with 75 if it has not seen them go within the given time."
      },
      footer = "Example: lockstep tree remove-session 0x1a2f --wait")
  public static final class Remove extends OfSessions {
    private static final long POLL_MILLIS = 250;

    @Parameters(paramLabel = "SESSION", description = "The id of the ZooKeeper session.")
    String id = "";

    @Option(
        names = "--wait",
        arity = "0..1",
        fallbackValue = OptionalDuration.NO_LIMIT,
        preprocessor = OptionalDuration.class,
        paramLabel = "[DURATION]",
        description =
            "Wait until the ZooKeeper session has ended: at most this long, or without a limit.")
    @Nullable Duration wait;

    @Override
    protected int run() throws InterruptedException {
      Json result = tree().call(ApiRequest.delete(TreeApi.sessions(id)).retry(Retry.KEYED));
      String session = "ZooKeeper session " + result.text("id");
      String nodes = Text.count(result.number("ephemeral_count"), "ephemeral znode");
      String end =
          "It ends in " + Fields.duration(result, "expires_in_ms") + ", with " + nodes + ".";
      if (wait == null) {
        output().result(result, "Removed " + session + ". " + end);
      } else {
        output().note("removed " + session + ". " + end);
        awaitEnd(wait);
        output()
            .result(
                result.put("expires_in_ms", 0), "The ZooKeeper session and its znodes are gone.");
      }
      return ExitStatus.OK;
    }

    private void awaitEnd(Duration limit) throws InterruptedException {
      long start = System.nanoTime();
      while (!hasEnded()) {
        long left = limit.minusNanos(System.nanoTime() - start).toMillis();
        if (left <= 0) {
          throw new CommandException(
              ExitStatus.BUSY,
              "the ZooKeeper session's znodes may still exist after "
                  + Durations.format(limit)
                  + ": it stays removed, so run the command again with a longer --wait");
        }
        Thread.sleep(Math.min(left, POLL_MILLIS));
      }
    }

    private boolean hasEnded() {
      try {
        return tree().sessionIfAlive(id, 1) == null;
      } catch (LockstepException e) {
        int status = Failures.of(e).status();
        if (status != ExitStatus.UNREACHABLE && status != ExitStatus.BUSY) {
          throw e;
        }
        return false;
      }
    }
  }
}
