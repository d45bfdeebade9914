package io.lockstep.system.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/** Sends the same requests to a real ZooKeeper and to Lockstep, and compares each frame. */
final class ComparedServers {
  private static final Request BARRIER = Request.exists("/", false);

  private final int referencePort;
  private final int testedPort;
  private final FrameComparison comparison = new FrameComparison();
  private final List<String> transcript = new ArrayList<>();
  private final Set<String> seen = new TreeSet<>();
  private int sessions;

  ComparedServers(int referencePort, int testedPort) {
    this.referencePort = referencePort;
    this.testedPort = testedPort;
  }

  /** Returns the requests since the last call. */
  List<String> takeTranscript() {
    List<String> requests = List.copyOf(transcript);
    transcript.clear();
    return requests;
  }

  /** The names of the errors and event types so far, and of the operations that have succeeded. */
  Set<String> seen() {
    return seen;
  }

  /** A session on each of the two servers. */
  final class Session {
    private final String name = "session " + ++sessions;
    private RawSession reference;
    private RawSession tested;

    Session() throws IOException {
      transcript.add(name + " opens");
      reference = RawSession.open(referencePort);
      tested = RawSession.open(testedPort);
      comparison.sameSession(reference.id(), tested.id());
    }

    /** Sends the requests at once. Returns the frames of the reference. */
    List<Frame> exchange(List<Request> requests) throws IOException {
      transcript.add(name + ": " + requests);
      return compare(reference.exchange(requests), tested.exchange(requests));
    }

    List<Frame> exchange(Request... requests) throws IOException {
      return exchange(List.of(requests));
    }

    /** Compares the events that have arrived, by a read that must come after them. */
    void compareEvents() throws IOException {
      compare(reference.exchange(List.of(BARRIER)), tested.exchange(List.of(BARRIER)));
    }

    /** ZooKeeper deletes the nodes of a session in the order of their hashes. */
    void compareEventsInAnyOrder() throws IOException {
      compare(
          sorted(reference.exchange(List.of(BARRIER))), sorted(tested.exchange(List.of(BARRIER))));
    }

    /** Waits for events that no request causes. */
    void awaitEvents(int count) throws IOException {
      for (int i = 0; i < count; i++) {
        compare(List.of(reference.receive()), List.of(tested.receive()));
      }
    }

    /** Sends a request after whose reply both servers must close the connection. */
    void sendLast(Request request) throws IOException {
      transcript.add(name + ", as its last request: " + request);
      reference.send(request);
      tested.send(request);
      compare(sorted(untilClosed(reference)), sorted(untilClosed(tested)));
    }

    void disconnect() throws IOException {
      transcript.add(name + " disconnects");
      reference.close();
      tested.close();
    }

    /** Returns whether the session still exists. */
    boolean resume() throws IOException {
      transcript.add(name + " resumes");
      reference = reference.resume(referencePort);
      tested = tested.resume(testedPort);
      assertEquals(reference.isExpired(), tested.isExpired(), "the session has ended");
      return !reference.isExpired();
    }

    /** Sends a request that has the last zxid of the client. */
    void setWatches(LongFunction<Request> request) throws IOException {
      transcript.add(name + ": " + request.apply(reference.lastZxid()));
      compare(
          reference.exchange(List.of(request.apply(reference.lastZxid()))),
          tested.exchange(List.of(request.apply(tested.lastZxid()))));
    }

    private List<Frame> compare(List<Frame> expected, List<Frame> actual) {
      try {
        comparison.assertSame(expected, actual);
      } catch (AssertionError different) {
        throw new AssertionError(name + ": " + different.getMessage(), different);
      }
      expected.forEach(ComparedServers.this::see);
      return expected;
    }
  }

  private void see(Frame frame) {
    seen.add(frame.error().name());
    frame.all(ErrorResponse.class).forEach(step -> seen.add(Code.get(step.getErr()).name()));
    frame.all(WatcherEvent.class).forEach(e -> seen.add(EventType.fromInt(e.getType()).name()));
    if (frame.outcome() == Code.OK) {
      seen.add(Request.nameOf(frame.type()));
      frame.all(MultiHeader.class).forEach(step -> seen.add(Request.nameOf(step.getType())));
    }
  }

  private static List<Frame> untilClosed(RawSession session) throws IOException {
    List<Frame> frames = new ArrayList<>();
    for (Optional<Frame> next = session.receiveUnlessClosed();
        next.isPresent();
        next = session.receiveUnlessClosed()) {
      frames.add(next.get());
    }
    return frames;
  }

  /** Sorts the events among themselves. They stay before the reply. */
  private static List<Frame> sorted(List<Frame> frames) {
    int events = (int) frames.stream().takeWhile(Frame::isEvent).count();
    List<Frame> sorted = new ArrayList<>(frames);
    sorted.subList(0, events).sort(Comparator.comparing(event -> event.records().toString()));
    return sorted;
  }
}
