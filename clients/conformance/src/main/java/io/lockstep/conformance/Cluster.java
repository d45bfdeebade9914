package io.lockstep.conformance;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The real nodes on which scenarios run. Nodes are numbered from 0. */
public interface Cluster extends AutoCloseable {
  /** Starts clusters. The harness of the system tests implements it. */
  interface Starter {
    /** Returns when all nodes are ready. The caller deletes the folder with their data and logs. */
    Cluster start(Path folder, int size, boolean tls) throws IOException, InterruptedException;
  }

  /** The client URLs, in the order of the nodes. */
  List<URI> endpoints();

  /** The certificates, if the cluster has TLS. */
  Optional<Certificates> certificates();

  /** Waits until a running node regards itself as the leader, and returns its number. */
  int leader() throws IOException, InterruptedException;

  /** Ends a node with SIGKILL. */
  void kill(int node) throws InterruptedException;

  /** Starts each node that does not run, and waits until all nodes are ready. */
  void restartKilled() throws IOException, InterruptedException;

  /** Kills all nodes, which closes their connections, and starts them with their data. */
  void restart() throws IOException, InterruptedException;

  /** Replaces the cluster by a new, empty one on the same ports. */
  void recreate() throws IOException, InterruptedException;

  /** Sends a request to a node, past any proxy. The headers are pairs of name and value. */
  HttpResponse<String> send(int node, String method, String target, String body, String... headers)
      throws IOException, InterruptedException;

  /** Stops all nodes. Fails if one has logged a stall. */
  @Override
  void close();
}
