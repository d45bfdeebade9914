package io.lockstep.frontend.connection;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries one request and its response: a stream of HTTP/2, or one turn on an HTTP/1.1 connection.
 * Owned by the loop of the connection.
 */
public interface RequestChannel {
  /** Whether this is a stream of HTTP/2. */
  boolean isHttp2();

  /** The reason why the request is invalid; null if it is valid. */
  @Nullable RequestDefect defect();

  /** The request's method. */
  String method();

  /** The request's path and query, as the client sent them. */
  String uri();

  /** The host and port that the client asked for; null if it named none. */
  @Nullable String authority();

  /** The first value of a request header; null if absent. */
  @Nullable String header(CharSequence name);

  /** All values of a request header, in order. */
  List<String> headers(CharSequence name);

  /** The length of the request's body: 0 for none, negative if unknown. */
  long bodyLength();

  /** Whether a part of the request's body is still unread. */
  boolean isBodyPending();

  /** Passes the request's body to {@code listener}. */
  void read(BodyListener listener);

  /** Stops passing on the body, so that the client soon has to wait. */
  void pause();

  /** Continues to pass on the body, perhaps before this method returns. */
  void resume();

  /** Runs {@code action} if this request alone is canceled before its response has ended. */
  void onReset(Runnable action);

  /** Sets a header of the response. */
  void putHeader(CharSequence name, CharSequence value);

  /** The value of a header of the response; null if absent. */
  @Nullable String responseHeader(CharSequence name);

  /** Whether the status and the headers of the response are written. */
  boolean isHeadWritten();

  /** Tells the client that the connection takes no further requests. */
  void announceClose();

  /** Whether fewer than {@code bytesMax} bytes are unsent, and the node's limit allows more. */
  boolean hasRoom(int bytesMax);

  /** Sends a whole response. */
  void send(int status, @Nullable Buffer body);

  /** Sends the head of a streamed response. */
  void begin(int status);

  /**
   * Sends a part of a streamed response.
   *
   * @param sent runs when data has been sent, inside a write to the socket
   */
  void write(Buffer data, Runnable sent);

  /** Ends a streamed response. */
  void end();

  /**
   * Ends a response with trailers. Sends the head first, with status 200, unless it is written.
   *
   * @param last the last part of the body; null for none
   */
  void end(@Nullable Buffer last, Map<String, String> trailers);

  /** Sends the data that is written, and then shows the client that the response is incomplete. */
  void cut();
}
