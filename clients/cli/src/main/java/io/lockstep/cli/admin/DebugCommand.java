package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.PrivateFile;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ClientSettings;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockstep debug}. */
@Command(
    description = {
      "Collect a ZIP archive for a bug report.",
      "The archive has the status, limits, metrics, settings, recent log lines and threads"
          + " of each member that responds, even if the cluster has no leader. It has no"
          + " value of a key, auth token, password or private key, but does have addresses"
          + " and the names of users, quotas and locks.",
      "The command needs the permissions read and admin on cluster. With --socket, it still needs"
          + " credentials for the other members."
    })
public final class DebugCommand extends AdminCommand {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The archive. Default: lockstep-debug-SECONDS.zip.")
  @Nullable Path file;

  private final DebugArchive archive = new DebugArchive();
  private final Set<String> tried = new HashSet<>();
  private final List<LockstepException> failures = new ArrayList<>();

  @Override
  @SuppressWarnings("try") // The progress report only needs to be closed.
  protected int run() throws IOException {
    Path target =
        file != null ? file : Path.of("lockstep-debug-" + Instant.now().getEpochSecond() + ".zip");
    try (PrivateFile out = PrivateFile.create(target)) {
      try (Progress progress = output().progress(() -> "asking the members")) {
        collect();
      }
      archive.writeTo(out.stream());
      out.commit();
    }
    List<String> problems = archive.problems();
    problems.forEach(output()::warn);
    Json result =
        Json.object()
            .put("file", target.toString())
            .put("members", archive.nodes())
            .put("problems", problems);
    String members = Text.count(archive.nodes().size(), "member");
    output().result(result, "Wrote " + target + " with the reports of " + members + ".");
    return ExitStatus.OK;
  }

  /** Asks the endpoints first: the addresses that members advertise may not work from here. */
  private void collect() {
    if (usesSocket()) {
      archive.add(target -> api().call(once(target)).body());
    } else {
      for (String url : settings().endpoints()) {
        if (archive.nodes().isEmpty() || !archive.missingMembers().isEmpty()) {
          collect(url);
        }
      }
    }
    if (archive.nodes().isEmpty()) {
      throw failures.stream().filter(e -> e.status() != 0).findFirst().orElse(failures.get(0));
    }
    for (Json member : archive.missingMembers()) {
      String url = member.text("client", "");
      if (url.startsWith("http:") && !allowsPlainHttp(url)) {
        archive.addProblem(url + " has no TLS: to ask it all the same, add it to --endpoints");
      } else if (!url.isEmpty()) {
        collect(url);
      }
    }
  }

  /** A token crosses the network without TLS only if the user's own endpoints all say so. */
  private boolean allowsPlainHttp(String url) {
    List<String> own = networkSettings().endpoints();
    return own.stream().noneMatch(endpoint -> endpoint.startsWith("https:"))
        && (isPlainByDefault(url) || !own.stream().allMatch(this::isPlainByDefault));
  }

  private boolean isPlainByDefault(String url) {
    try {
      ClientSettings unstated = networkSettings().withEndpoint(url.replaceFirst("^http://", ""));
      return unstated.endpoints().get(0).startsWith("http:");
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  /** Makes one attempt for each request, so that a dead member costs little time. */
  private void collect(String url) {
    if (!tried.add(url)) {
      return;
    }
    try (Lockstep node = networkSettings().withEndpoint(url).connect()) {
      archive.add(target -> node.http().call(once(target)).body());
    } catch (LockstepException e) {
      failures.add(e);
      archive.addProblem(url + ": " + e.getMessage());
    } catch (IllegalArgumentException e) {
      if (archive.nodes().isEmpty()) {
        throw e;
      }
      archive.addProblem(url + ": " + e.getMessage());
    }
  }

  private ApiRequest once(String target) {
    return ApiRequest.get(target)
        .retry(ApiRequest.Retry.NEVER)
        .attemptTimeout(settings().timeout());
  }
}
