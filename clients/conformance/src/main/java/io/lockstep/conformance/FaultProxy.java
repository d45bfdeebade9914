package io.lockstep.conformance;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy in front of each node, which disturbs requests and answers on demand. A proxy is
 * cheap: give each client its own, so that a fault concerns only this client.
 */
public final class FaultProxy implements AutoCloseable {
  /** An interrupt of a virtual thread closes the socket on which the thread waits. */
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private final List<URI> nodes;
  private final List<URI> endpoints = new ArrayList<>();
  private final List<Gate> links;
  private final Gate delayedRequests = new Gate();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final Queue<ProxiedRequest> requests = new ConcurrentLinkedQueue<>();

  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  private FaultProxy(List<URI> nodes) {
    this.nodes = List.copyOf(nodes);
    this.links = nodes.stream().map(_ -> new Gate()).toList();
  }

  /** Listens on one free loopback port for each node. */
  public static FaultProxy start(List<URI> nodes) throws IOException {
    FaultProxy proxy = new FaultProxy(nodes);
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      ServerSocket listener = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
      proxy.endpoints.add(URI.create("http://127.0.0.1:" + listener.getLocalPort()));
      proxy.threads.execute(() -> proxy.accept(listener, node));
    }
    return proxy;
  }

  /** The URLs for the client, in the order of the nodes. */
  public List<URI> endpoints() {
    return List.copyOf(endpoints);
  }

  /** Cuts the network: connections stay open, but nothing passes in either direction. */
  public void silence() {
    links.forEach(Gate::close);
  }

  /** Cuts the network to one node. */
  public void silence(int node) {
    links.get(node).close();
  }

  /** Closes the open connections. */
  void disconnect() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  /** Ends all faults, and delivers the data that they held back. */
  public void heal() {
    faults.clear();
    delayedRequests.open();
    links.forEach(Gate::open);
  }

  /** Adds a fault. The oldest fault that matches a request applies to it. */
  void add(Fault fault) {
    if (fault.action == Fault.Action.DELAY_REQUEST) {
      delayedRequests.close();
    }
    faults.add(fault);
  }

  /** The matching requests, in the order of their arrival. */
  List<ProxiedRequest> requests(Pattern pattern) {
    return requests.stream().filter(request -> request.matches(pattern)).toList();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }

  private void accept(ServerSocket listener, int node) {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> serve(client, node));
      }
    } catch (IOException closed) {
      // The proxy stops.
    }
  }

  /** Keeps reading while a request is open, because the node must notice that a client leaves. */
  private void serve(Socket client, int node) {
    Gate link = links.get(node);
    Future<?> open = null;
    clients.add(client);
    try (client) {
      client.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(client.getInputStream());
      while (true) {
        ProxiedRequest request = ProxiedRequest.read(node, in);
        Fault fault = takeFault(request);
        requests.add(request);
        Exchange exchange = new Exchange(request, fault, client, nodes.get(node), link);
        if (fault != null && fault.action == Fault.Action.DELAY_REQUEST) {
          threads.execute(() -> exchange.runAfter(delayedRequests));
        } else {
          open = threads.submit(() -> exchange.runAfter(link));
        }
      }
    } catch (IOException closed) {
      clients.remove(client);
      if (open != null) {
        cancelAfter(link, open);
      }
    }
  }

  private static void cancelAfter(Gate link, Future<?> exchange) {
    try {
      link.pass();
      exchange.cancel(true);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private @Nullable Fault takeFault(ProxiedRequest request) {
    for (Fault fault : faults) {
      if (fault.take(request)) {
        return fault;
      }
    }
    return null;
  }
}
