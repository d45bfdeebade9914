package io.lockstep.zookeeper.sim;

import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.zookeeper.wire.FrameReader;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Replies;
import java.io.ByteArrayInputStream;
import java.util.Objects;
import org.apache.jute.Record;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/**
 * Behaves like Apache's Java client, for one session after the other. It pings after a third of its
 * timeout, gives up after two thirds without a frame, resumes at another node and restores its
 * watches. It also falls silent, crashes, and is cut off.
 */
final class SimClient {
  static final int PING_XID = -2;

  private static final int EVENT_XID = -1;
  private static final int SET_WATCHES_XID = -8;
  private static final int PENDING_MAX = 40;
  private static final long MILLI = 1_000_000;
  private static final long TICK_NANOS = 10 * MILLI;

  /** Long enough for the slowest healed cluster. */
  static final int TIMEOUT_MILLIS_MAX = 4_000;

  final int number;
  final Chance chance;
  final SimSocket.Link toNodes = new SimSocket.Link();
  final SimSocket.Link fromNodes = new SimSocket.Link();

  private final ZooKeeperWorkload workload;
  private final Simulation simulation;

  /** The client acts at one of this many ticks. Some clients send almost only pings. */
  private final int ticksPerAction;

  private record Session(long id, byte[] password, SessionWitness witness, ClientProgram program) {}

  private @Nullable Session session;
  private @Nullable SimSocket socket;
  private FrameReader input = new FrameReader();
  private boolean connected;
  private boolean closing;
  private int timeoutMillis;
  private int nodeIndex = -1;
  private int xid;
  private long lastZxid;
  private long lastSent;
  private long lastHeard;
  private long lastHeardInTime;
  private long silentUntil;
  private long lastTerm;
  private long replies;

  SimClient(ZooKeeperWorkload workload, int number) {
    this.workload = workload;
    this.number = number;
    simulation = workload.simulation;
    chance = Chance.of(workload.cluster.settings().seed(), "ZooKeeper client " + number);
    ticksPerAction = number % 2 == 0 ? (int) chance.between(5, 25) : (int) chance.between(40, 400);
  }

  long replies() {
    return replies;
  }

  boolean isFinished() {
    return session == null && socket == null;
  }

  /**
   * Whether the client believes that this session is connected, and the contract covers that
   * belief: a frame that came after the margin counts as if it had come at the end of the margin.
   */
  boolean trusts(long id) {
    return session != null
        && session.id == id
        && connected
        && !closing
        && simulation.now() < lastHeardInTime + readTimeout();
  }

  boolean holdsLock() {
    return session != null && trusts(session.id) && session.program.holdsLock();
  }

  private long readTimeout() {
    return timeoutMillis * 2 / 3 * MILLI;
  }

  void tick() {
    simulation.after(chance.between(TICK_NANOS / 2, TICK_NANOS * 3 / 2), this::tick);
    giveUpIfDue();
    if (!workload.cluster.isHealed() && chance.oneIn(150)) {
      suffer();
    }
    if (simulation.now() < silentUntil) {
      return;
    }
    if (socket == null) {
      if ((session != null || !workload.isStopped()) && chance.oneIn(5)) {
        connect();
      }
    } else if (connected && session != null && !closing) {
      act(session);
    }
  }

  private void act(Session open) {
    int pending = open.witness.pending.size();
    if (workload.isStopped()) {
      if (pending == 0 && !open.witness.watches.awaitsEvent()) {
        closeSession();
      }
    } else if (pending < PENDING_MAX
        && chance.oneIn(workload.cluster.isHealed() ? 10 : ticksPerAction)) {
      open.program.act();
    }
    if (simulation.now() - lastSent >= readTimeout() / 2) {
      write(Frames.ping());
    }
  }

  private void suffer() {
    long until = simulation.now() + chance.below(2L * timeoutMillis * MILLI + 1);
    int fault = chance.below(8);
    note("client fault", fault, "until " + until / MILLI + " ms");
    switch (fault) {
      case 0, 1 -> silentUntil = until;
      case 2 -> toNodes.cutUntil = until;
      case 3 -> fromNodes.cutUntil = until;
      case 4 -> toNodes.cutUntil = fromNodes.cutUntil = until;
      case 5 -> disconnect();
      case 6 -> forgetSession();
      default -> {
        if (connected && !closing) {
          closeSession();
        }
      }
    }
  }

  private void closeSession() {
    send(new Call(OpCode.CLOSE_SESSION, "", "", null));
    closing = true;
  }

  private void connect() {
    SimPort port = workload.portOtherThan(nodeIndex, chance);
    if (port != null) {
      boolean keepsTimeout = session != null && !workload.cluster.isHealed() && !chance.oneIn(3);
      int wanted =
          keepsTimeout
              ? timeoutMillis
              : workload.cluster.isHealed() ? TIMEOUT_MILLIS_MAX : (int) chance.between(600, 2_500);
      socket = new SimSocket(workload, this, port);
      input = new FrameReader();
      lastHeard = simulation.now();
      write(
          session == null
              ? Frames.hello(0, wanted, 0, new byte[Replies.PASSWORD_BYTES])
              : Frames.hello(lastZxid, wanted, session.id, session.password));
      note("connects", port.node.index() + 1, "timeout " + wanted);
    }
  }

  /** Like Apache's client, it divides its timeout among the nodes while it connects. */
  private void giveUpIfDue() {
    long patience = connected ? readTimeout() : TIMEOUT_MILLIS_MAX * MILLI / 3;
    if (socket != null && simulation.now() - lastHeard >= patience) {
      if (connected) {
        workload.occurred(Occurrence.CLIENT_GIVES_UP);
      }
      disconnect();
    }
  }

  private void disconnect() {
    if (socket != null) {
      note("disconnects", socket.port.node.index() + 1, null);
      nodeIndex = socket.port.node.index();
      socket.hangUp();
    }
    socket = null;
    connected = false;
    if (closing) {
      session = null;
      closing = false;
    }
  }

  private void forgetSession() {
    disconnect();
    session = null;
  }

  /** Does nothing while the client closes its session. */
  void send(Call call) {
    if (session != null && !closing) {
      call.xid = call.operation == OpCode.SET_WATCHES2 ? SET_WATCHES_XID : ++xid;
      session.witness.sent(call);
      note("sends", call.xid, call);
      write(Frames.request(call.xid, call.operation, call.body.toArray(Record[]::new)));
    }
  }

  private void write(byte[] frame) {
    lastSent = simulation.now();
    Objects.requireNonNull(socket).send(frame);
  }

  void closed(SimSocket from) {
    if (from == socket) {
      disconnect();
    }
  }

  void received(SimSocket from, byte[] bytes, long writtenAt) {
    giveUpIfDue();
    if (from == socket) {
      input.add(bytes);
    }
    while (from == socket && input.hasHeader()) {
      byte[] frame = input.take();
      if (frame == null) {
        return;
      }
      ByteArrayInputStream body = new ByteArrayInputStream(frame);
      if (connected) {
        heard(writtenAt);
        read(Objects.requireNonNull(session), Frames.read(body, new ReplyHeader()), body);
      } else {
        accepted(Frames.read(body, new ConnectResponse()), from, writtenAt);
      }
    }
  }

  private void heard(long writtenAt) {
    lastHeard = simulation.now();
    lastHeardInTime = Math.min(lastHeard, writtenAt + workload.delayMax(timeoutMillis));
  }

  private void accepted(ConnectResponse response, SimSocket from, long writtenAt) {
    note("has session", response.getSessionId(), "timeout " + response.getTimeOut());
    if (response.getTimeOut() == 0) {
      workload.occurred(Occurrence.CLIENT_LEARNS_OF_EXPIRY);
      forgetSession();
      return;
    }
    if (session == null) {
      long id = response.getSessionId();
      SessionWitness witness = workload.opened(id);
      session =
          new Session(
              id,
              response.getPasswd(),
              witness,
              new ClientProgram(workload, this, id, witness.pending));
      lastZxid = 0;
    } else if (response.getTimeOut() < timeoutMillis) {
      workload.occurred(Occurrence.RESUME_WITH_SHORTER_TIMEOUT);
    } else if (from.port.node.index() != nodeIndex) {
      workload.occurred(Occurrence.RESUME_AT_ANOTHER_NODE);
    }
    connected = true;
    timeoutMillis = response.getTimeOut();
    lastTerm = 0;
    heard(writtenAt);
    session.witness.connected();
    SetWatches2 watches = session.witness.watches.restore(lastZxid);
    if (watches != null) {
      send(new Call(OpCode.SET_WATCHES2, "", "", null, watches));
    }
    session.program.connected();
  }

  private void read(Session open, ReplyHeader header, ByteArrayInputStream body) {
    note("receives", header.getXid(), "zxid " + header.getZxid() + ", error " + header.getErr());
    workload.checkLives(open.id, this);
    if (header.getXid() == EVENT_XID) {
      WatcherEvent event = Frames.read(body, new WatcherEvent());
      TreeHistory.Notice notice =
          new TreeHistory.Notice(
              header.getZxid(), EventType.fromInt(event.getType()), event.getPath());
      open.witness.event(notice);
      if (simulation.now() >= silentUntil) {
        open.program.event(notice);
      }
    } else if (header.getXid() != PING_XID) {
      answered(open, header, body);
    }
  }

  private void answered(Session open, ReplyHeader header, ByteArrayInputStream body) {
    Call call = open.witness.reply(header, body);
    lastZxid = header.getZxid();
    replies++;
    open.program.answered(call, lastZxid);
    if (call.revision > 0) {
      long term = workload.termOf(call.revision);
      if (lastTerm != 0 && term > lastTerm) {
        workload.occurred(Occurrence.CONNECTION_OUTLIVES_LEADER);
      }
      lastTerm = term;
    }
    if (call.operation == OpCode.CLOSE_SESSION) {
      workload.occurred(Occurrence.CLOSED_SESSION);
      disconnect();
    }
  }

  private void note(String what, long value, @Nullable Object detail) {
    simulation.trace().note(simulation.now(), -1, what, number, value, detail);
  }
}
