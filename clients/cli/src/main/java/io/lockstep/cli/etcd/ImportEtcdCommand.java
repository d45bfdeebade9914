package io.lockstep.cli.etcd;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.common.Text;
import io.lockstep.cli.etcd.Mirror.Pass;
import io.lockstep.cli.run.Signals;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockstep import-etcd}. */
@Command(
    description = {
      "Copy the keys and leases of a running etcd.",
      "The command follows etcd's changes until it gets SIGINT (Ctrl-C) or SIGTERM, and then"
          + " compares both sides. It raises Lockstep's revision above etcd's, which compacts"
          + " Lockstep's history. It changes nothing in etcd, and copies no users or roles."
    },
    footer = "Example: lockstep import-etcd https://etcd1:2379 --etcd-cacert ca.crt")
@SuppressWarnings("try") // Progress reports and signal handlers only need to be closed.
public final class ImportEtcdCommand extends ClusterCommand {
  @Mixin final EtcdOptions source = new EtcdOptions();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Copy only the keys with this prefix, and their leases.")
  String prefix = "";

  @Option(names = "--no-follow", description = "Copy one revision of etcd, compare, and exit.")
  boolean noFollow;

  @Option(
      names = "--replace",
      description =
          "Accept keys that Lockstep already has in the range: overwrite them, and delete those"
              + " that etcd does not have.")
  boolean replace;

  @Option(
      names = "--force",
      description =
          "Copy from an etcd that needs a password or a client certificate, even if other"
              + " machines can read Lockstep's keys without a role of their own.")
  boolean force;

  @Override
  protected int run() throws IOException, InterruptedException {
    Json credentials = source.credentials();
    KeyRange range = new KeyRange(Bytes.of(prefix));
    try (Lockstep etcd = source.connect(settings().timeout());
        Mirror mirror = new Mirror(new Gateway("etcd", etcd.http(), credentials), api(), range)) {
      Pass pass;
      try (Progress progress = output().progress(mirror::progress)) {
        mirror.checkTarget(replace);
        checkKeysStayProtected();
        pass = mirror.reconcile("copying");
      }
      if (!noFollow) {
        follow(mirror, pass);
      }
      try (Progress progress = output().progress(mirror::progress)) {
        pass = noFollow ? pass : mirror.reconcile("comparing");
        mirror.verify(pass);
      }
      checkLaterChanges(mirror, pass);
      report(mirror, pass);
      return ExitStatus.OK;
    } catch (GatewayException e) {
      throw e.forUser();
    }
  }

  private void checkKeysStayProtected() {
    if (source.authenticates() && !force && isOpenToNetwork()) {
      throw CommandException.refused(
          "nothing was copied, because etcd authenticates its clients, but Lockstep is open to the"
              + " network: clients need no permission of their own to read from it. Give each"
              + " client a user, run 'lockstep auth mode enforce', and let the user anonymous read"
              + " nothing. To copy anyway, add --force");
    }
  }

  private boolean isOpenToNetwork() {
    return api().call(ApiRequest.get("/v1/auth")).json().flag("open_to_network");
  }

  private void follow(Mirror mirror, Pass copied) throws InterruptedException {
    AtomicBoolean stop = new AtomicBoolean();
    try (Signals signals = Signals.catching(() -> stop.set(true), "INT", "TERM")) {
      output()
          .note(
              "copied "
                  + contents(mirror, copied)
                  + ", and following etcd's changes. To switch, stop etcd's clients and then press"
                  + " Ctrl-C");
      try (Progress progress = output().progress(mirror::progress)) {
        mirror.follow(copied.etcdRevision(), stop::get);
      }
    }
  }

  /** Deletions do not fail the import, because leases expire also without clients. */
  private void checkLaterChanges(Mirror mirror, Pass pass) throws InterruptedException {
    String after = " after revision " + pass.etcdRevision();
    if (mirror.hasWritesAfter(pass)) {
      String missing = "Lockstep lacks what etcd's clients have written" + after;
      if (!noFollow) {
        throw CommandException.refused(
            missing + ": stop these clients, and repeat the import with --replace");
      }
      output().warn(missing);
    } else if (mirror.hasDeletionsAfter(pass)) {
      output().warn("Lockstep still has keys that expired or were deleted in etcd" + after);
    }
  }

  private void report(Mirror mirror, Pass pass) throws InterruptedException {
    long revision = mirror.revision();
    output()
        .result(
            Json.object()
                .put("keys", pass.keys())
                .put("leases", mirror.leases())
                .put("etcd_revision", pass.etcdRevision())
                .put("revision", revision),
            "Lockstep has the "
                + contents(mirror, pass)
                + " of etcd's revision "
                + pass.etcdRevision()
                + ", and is at revision "
                + revision
                + ".");
  }

  private static String contents(Mirror mirror, Pass pass) {
    return Text.count(pass.keys(), "key") + " and " + Text.count(mirror.leases(), "lease");
  }
}
