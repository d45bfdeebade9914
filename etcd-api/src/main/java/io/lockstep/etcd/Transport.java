package io.lockstep.etcd;

import com.google.protobuf.Message;
import io.lockstep.frontend.server.ResponseStream;

/**
 * Carries the messages of one call: as JSON for etcd's gateway, or as gRPC. Called only on the
 * call's event loop, and never after the call is over.
 */
public interface Transport {
  /** Sends the response of a unary call, and ends the call. */
  void respond(long revision, Message response);

  /** Ends the call with an error, before or after {@link #begin}. */
  void fail(EtcdError error);

  /**
   * Begins a response that is sent in steps.
   *
   * @param drained called when the stream was full and has room again
   */
  ResponseStream begin(long revision, Runnable drained);

  /** Sends a message. Returns the number of bytes written. */
  int send(Message message);

  /** Begins a message that is sent in parts. Its protobuf encoding has {@code size} bytes. */
  void beginParts(int size);

  /**
   * Sends a part, which has the type of the message. The first part has all fields but one repeated
   * field. Each later part has some items of that field, and nothing else. Returns the number of
   * bytes written.
   */
  int sendPart(Message part);

  /** Completes the message that {@link #beginParts} began. */
  void endParts();

  /** Ends the call successfully, after {@link #begin}. */
  void end();

  /** Stops calling the {@link RequestStream} of the call, until {@link #resumeRequests}. */
  void pauseRequests();

  /** Continues to pass requests. Does nothing unless they are paused. */
  void resumeRequests();

  /** Whether the client is known to accept messages above gRPC's default limit of 4 MiB. */
  default boolean acceptsLargeMessages() {
    return false;
  }

  /** Whether some clients can parse a message of a stream only if it is not sent in parts. */
  default boolean prefersWholeMessages() {
    return false;
  }

  /** Whether its clients repeat a refused renewal at another node. */
  default boolean hasRetryingClients() {
    return true;
  }
}
