package io.lockstep.system.clients.cli;

import io.lockstep.client.Lockstep;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.raft.peer.Ports;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import io.lockstep.system.harness.Tools;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Traefik's file provider watches the folder of {@code kv sync} with inotify. */
@InGroup(Group.CLIENT_FAULTS)
@ExtendWith(LockstepExtension.class)
class TraefikIT {
  private static final Path TRAEFIK = Path.of("/opt/lockstep-tests/traefik-3/bin/traefik");
  private static final int CHANGES = 10;
  private static final String START =
      """
      exec "$1" --ping.manualRouting --entryPoints.web.address=127.0.0.1:$2 \
        --global.checkNewVersion=false --global.sendAnonymousUsage=false \
        --providers.providersThrottleDuration=10ms --providers.file.directory="$3"
      """;
  private static final String START_BEHIND_MOUNT =
      """
      mkdir seen
      exec unshare --mount sh -ec 'mount --bind "$4" seen; exec sh -c "$0" sh "$@"' \
        "$4" "$1" "$2" seen "$3"
      """;

  @TempDir private Path folder;

  @Test
  void traefikFollowsEachChangeAlsoThroughABindMount(LockstepNode node, Lockstep client)
      throws Exception {
    Program.assumeInstalled(TRAEFIK);
    Tools.requireRoot();
    String endpoint = node.endpoint();
    String conf = folder.resolve("conf").toString();
    String direct = Integer.toString(Ports.free());
    String mounted = Integer.toString(Ports.free());
    String follow = "exec lockstep kv sync traefik/ --to \"$1\"";
    client.kv().put("traefik/site.yml", routeTo(0));
    try (Job _ = Job.shell(folder, endpoint, follow, conf).awaitOutput("updated");
        Job _ = Job.shell(folder, endpoint, START, TRAEFIK.toString(), direct, conf);
        Job _ =
            Job.shell(
                folder, endpoint, START_BEHIND_MOUNT, TRAEFIK.toString(), mounted, conf, START)) {
      for (int change = 0; change <= CHANGES; change++) {
        client.kv().put("traefik/site.yml", routeTo(change));
        awaitRoute(direct, change);
        awaitRoute(mounted, change);
      }
    }
  }

  private static String routeTo(int path) {
    return "http: {routers: {site: {rule: 'Path(`/%s`)', service: ping@internal}}}".formatted(path);
  }

  private static void awaitRoute(String port, int path) {
    URI uri = URI.create("http://127.0.0.1:" + port + "/" + path);
    Job.until("the route " + uri, () -> Http.get(uri, Program.BOUND).status() == 200);
  }
}
