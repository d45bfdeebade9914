package io.lockstep.conformance;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy in front of each node, which disturbs requests and answers on demand. A proxy is
 * cheap: give each client its own, so that a fault concerns only this client.
 */
public final class FaultProxy implements AutoCloseable {
  /** Outgoing connections use 127.0.0.1, so they cannot take a port that a listener reopens. */
  static final String HOST = "127.0.0.2";

  private static final Pattern BATCH = Pattern.compile("^POST /v1/batch ");

  /** An interrupt of a virtual thread closes the socket on which the thread waits. */
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private final List<URI> nodes;
  private final List<Listener> listeners = new ArrayList<>();
  private final List<Listener> deadAddresses = new ArrayList<>();
  private final List<Gate> links;
  private final Gate delayedRequests = new Gate();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final Queue<ProxiedRequest> requests = new ConcurrentLinkedQueue<>();

  @SuppressWarnings("UndefinedEquals") // A future is a key by its identity.
  private final Map<CompletableFuture<Boolean>, Pattern> awaited = new ConcurrentHashMap<>();

  private final Queue<Future<?>> exchanges = new ConcurrentLinkedQueue<>();
  private final Set<ProxyConnection> clients = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connectionsPeak = new AtomicInteger();

  private FaultProxy(List<URI> nodes) {
    this.nodes = List.copyOf(nodes);
    this.links = nodes.stream().map(_ -> new Gate()).toList();
  }

  /** Listens on one free loopback port for each node. */
  public static FaultProxy start(List<URI> nodes) throws IOException {
    FaultProxy proxy = new FaultProxy(nodes);
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      proxy.listeners.add(
          new Listener(
              HOST,
              0,
              Listener.Mode.ACCEPTING,
              socket -> proxy.threads.execute(() -> proxy.serve(socket, node))));
    }
    return proxy;
  }

  /** The URLs for the client, in the order of the nodes. */
  public List<URI> endpoints() {
    return listeners.stream().map(l -> URI.create("http://" + HOST + ":" + l.port())).toList();
  }

  /** Returns a further loopback address, on which the proxy's ports refuse or ignore clients. */
  String addDeadAddress(Listener.Mode mode) {
    String host = "127.0.0." + (3 + deadAddresses.size() / listeners.size());
    listeners.forEach(l -> deadAddresses.add(new Listener(host, l.port(), mode, _ -> {})));
    return host;
  }

  /** Changes how the port of one node treats new connections. */
  void listen(int node, Listener.Mode mode) {
    listeners.get(node).set(mode);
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
  public void disconnect() {
    clients.forEach(ProxyConnection::close);
  }

  /** Drops all further data of the open connections, also after healing. New connections work. */
  void forgetConnections() {
    long now = BootClock.millis();
    clients.forEach(client -> client.forget(now));
  }

  /** Ends all faults, and delivers the data that they held back. */
  public void heal() {
    faults.clear();
    delayedRequests.open();
    links.forEach(Gate::open);
    listeners.forEach(listener -> listener.set(Listener.Mode.ACCEPTING));
  }

  /** Waits until the requests that have arrived so far are answered or abandoned. */
  void awaitExchanges() throws IOException, InterruptedException {
    List<Future<?>> open = List.copyOf(exchanges);
    Await.until("the end of the open requests", () -> open.stream().allMatch(Future::isDone));
  }

  /** Adds a fault. The oldest fault that matches a request applies to it. */
  void add(Fault fault) {
    if (fault.action == Fault.Action.DELAY_REQUEST) {
      delayedRequests.close();
    }
    faults.add(fault);
  }

  /** The most connections that the client has had open at once. */
  public int connectionsPeak() {
    return connectionsPeak.get();
  }

  /** The number of batches that have arrived. */
  public int batches() {
    return requests(BATCH).size();
  }

  /** The matching requests, in the order of their arrival. */
  List<ProxiedRequest> requests(Pattern pattern) {
    return requests.stream().filter(request -> request.matches(pattern)).toList();
  }

  /** Completes when the next matching request arrives. */
  CompletableFuture<Boolean> nextRequest(Pattern pattern) {
    CompletableFuture<Boolean> arrival = new CompletableFuture<>();
    awaited.put(arrival, pattern);
    return arrival;
  }

  @Override
  public void close() {
    deadAddresses.forEach(Listener::close);
    listeners.forEach(Listener::close);
    threads.shutdownNow();
    threads.close();
  }

  /** Keeps reading while a request is open, because the node must notice that a client leaves. */
  private void serve(Socket socket, int node) {
    ProxyConnection client = new ProxyConnection(socket);
    Future<?> open = null;
    clients.add(client);
    connectionsPeak.accumulateAndGet(clients.size(), Math::max);
    try (socket) {
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      while (true) {
        open = forward(ProxiedRequest.read(node, client, in), client);
      }
    } catch (IOException | RejectedExecutionException closed) {
      clients.remove(client);
      if (open != null) {
        cancelAfter(links.get(node), open);
      }
    }
  }

  /** Returns the exchange, if it must end with the client's connection. */
  private @Nullable Future<?> forward(ProxiedRequest request, ProxyConnection client) {
    awaited.entrySet().removeIf(e -> request.matches(e.getValue()) && e.getKey().complete(true));
    if (request.forgottenMs != 0) {
      requests.add(request);
      return null;
    }
    Fault fault = takeFault(request);
    requests.add(request);
    Gate link = links.get(request.node);
    Exchange exchange = new Exchange(request, fault, client, nodes.get(request.node), link);
    boolean delayed = fault != null && fault.action == Fault.Action.DELAY_REQUEST;
    Future<?> running = threads.submit(() -> exchange.runAfter(delayed ? delayedRequests : link));
    exchanges.removeIf(Future::isDone);
    exchanges.add(running);
    return delayed ? null : running;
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
