package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** One client of a random program: it starts the tasks, and applies and records the faults. */
final class ProgramClient implements AutoCloseable {
  private static final AtomicInteger CLIENTS = new AtomicInteger();

  final DrivenClient driven;
  final List<TaskRun> tasks = new ArrayList<>();
  private final String program;
  private final List<ObjectNode> faults;

  /** Makes the client's TTLs unique, so that the server's list shows which leases it created. */
  private final long markMs = CLIENTS.incrementAndGet();

  private final List<Span> outages = new CopyOnWriteArrayList<>();
  private final List<String> faultTimes = new CopyOnWriteArrayList<>();
  private final AtomicLong closedMs = new AtomicLong(Long.MAX_VALUE);

  ProgramClient(
      String program,
      int number,
      RandomProgram.Part part,
      DrivenClient driven,
      ServerRecord server,
      Violations violations) {
    this.program = program;
    this.driven = driven;
    this.faults = part.faults();
    for (ObjectNode task : part.tasks()) {
      ObjectNode command = task.deepCopy().put("handle", "t" + tasks.size());
      String label = number + "-t" + tasks.size();
      String name = program + "." + task.required("name").asText();
      if (task.has("ttl_ms")) {
        boolean isShort = task.get("ttl_ms").asLong() == RandomProgram.SHORT_TTL_MS;
        command.put("name", name).put("ttl_ms", isShort ? shortTtlMs() : longTtlMs());
      } else {
        command.put("name", name + "-" + label);
      }
      tasks.add(new TaskRun(label, command, this, server, violations));
    }
  }

  List<Concurrently.Job> jobs() {
    driven.driver.observe(driven.id, event -> tasks.forEach(task -> task.receive(event)));
    List<Concurrently.Job> jobs = new ArrayList<>(List.of(this::applyFaults));
    tasks.forEach(task -> jobs.add(task::run));
    return jobs;
  }

  /** Completes after the step's {@code after_ms}, or when a request matches its {@code on}. */
  CompletableFuture<Boolean> moment(JsonNode step) {
    CompletableFuture<Boolean> moment =
        step.has("on")
            ? driven.proxy.nextRequest(Pattern.compile(step.get("on").asText()))
            : new CompletableFuture<>();
    return moment.completeOnTimeout(true, step.path("after_ms").asLong(), TimeUnit.MILLISECONDS);
  }

  long shortTtlMs() {
    return RandomProgram.SHORT_TTL_MS + 1 + markMs % 999;
  }

  long longTtlMs() {
    return RandomProgram.LONG_MS + markMs;
  }

  boolean hasNetworkFaults() {
    return faults.stream().anyMatch(f -> !f.path("do").asText().matches("resources|exit"));
  }

  boolean hadOutage(Span span) {
    return outages.stream().anyMatch(span::overlaps);
  }

  /** Records that the program is about to close the client. */
  void markClosed() {
    closedMs.accumulateAndGet(BootClock.millis(), Math::min);
  }

  boolean wasClosed() {
    return closedMs.get() != Long.MAX_VALUE;
  }

  boolean wasClosedBy(long timeMs) {
    return closedMs.get() <= timeMs + DrivenClient.TOLERANCE_MS;
  }

  String history() {
    StringBuilder text = new StringBuilder(driven.history(80));
    faultTimes.forEach(line -> text.append("\n    ").append(line));
    tasks.forEach(task -> text.append("\n    ").append(task));
    return text.toString();
  }

  @Override
  public void close() {
    driven.proxy.heal();
    DriverProcess.await(driven.send(DrivenClient.command("close")));
    driven.driver.forget(driven.id);
    driven.proxy.close();
  }

  private void applyFaults() throws IOException, InterruptedException {
    for (ObjectNode fault : faults) {
      moment(fault).join();
      long start = BootClock.millis();
      apply(fault);
      Span span = new Span(start, BootClock.millis() + fault.path("ms").asLong());
      faultTimes.add(span + " " + fault);
      if (fault.path("outage").asBoolean()) {
        outages.add(span);
      }
    }
  }

  private void apply(ObjectNode fault) throws IOException, InterruptedException {
    String action = fault.required("do").asText();
    boolean inProxy = new NetworkSteps(driven.proxy, fault).perform();
    if (!inProxy) {
      ObjectNode command = fault.deepCopy();
      if (action.equals("crowd")) {
        command.put("handle", "crowd").put("name", program + ".taken").put("ttl_ms", longTtlMs());
      }
      Expectation.check(fault, DriverProcess.await(driven.send(command)));
    }
    if (action.matches("listen|look_ups")) {
      // These faults concern only new connections.
      driven.proxy.disconnect();
    }
    Thread.sleep(fault.path("for_ms").asLong());
    driven.proxy.heal();
    if (action.matches("look_ups|resources")) {
      DriverProcess.await(driven.send(DrivenClient.command(action)));
    }
  }
}
