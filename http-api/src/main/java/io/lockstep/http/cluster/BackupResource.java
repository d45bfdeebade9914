package io.lockstep.http.cluster;

import io.lockstep.frontend.backup.BackupOutput;
import io.lockstep.frontend.backup.Backups;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.vertx.core.http.HttpHeaders;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/backup}: downloads the whole state, for {@code lockstep restore}. */
public final class BackupResource {
  private static final String BINARY = "application/octet-stream";

  private final Backups backups;
  private final ClusterDirectory directory;
  private final Reads reads;

  public BackupResource(Backups backups, ClusterDirectory directory, Reads reads) {
    this.backups = backups;
    this.directory = directory;
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    AcceptHeader.only(exchange, BINARY);
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    if (exchange.method().equals("HEAD")) {
      reads.read(
          exchange,
          consistency,
          Need.on(ObjectKind.BACKUP, Verb.READ),
          (x, view) -> {
            nameFile(x, view.revision());
            x.send(200, view.revision(), BINARY, null);
          });
    } else {
      backups.serve(
          exchange,
          reads,
          consistency,
          revision -> {
            nameFile(exchange, revision);
            return new PlainOutput(exchange, revision);
          });
    }
  }

  /** Sets the backup's file name in {@code Content-Disposition}. */
  private void nameFile(Exchange exchange, long revision) {
    String cluster = directory.clusterId();
    String name = "lockstep-" + (cluster == null ? "" : cluster + "-") + revision + ".backup";
    exchange.with(HttpHeaders.CONTENT_DISPOSITION, "attachment; filename=\"" + name + "\"");
  }

  private static final class PlainOutput implements BackupOutput {
    private final Exchange exchange;
    private final long revision;
    private @Nullable ResponseStream out;

    PlainOutput(Exchange exchange, long revision) {
      this.exchange = exchange;
      this.revision = revision;
    }

    @Override
    public boolean needsRemainingBytes() {
      return false;
    }

    @Override
    public ResponseStream begin(Runnable drained) {
      out = new ResponseStream(exchange, drained);
      out.begin(200, revision, BINARY);
      return out;
    }

    @Override
    public void write(byte[] bytes, long remaining) {
      Objects.requireNonNull(out).write(bytes);
    }

    @Override
    public void end() {
      Objects.requireNonNull(out).end();
    }
  }
}
