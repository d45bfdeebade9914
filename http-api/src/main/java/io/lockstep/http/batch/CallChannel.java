package io.lockstep.http.batch;

import io.lockstep.frontend.connection.BodyListener;
import io.lockstep.frontend.connection.RequestChannel;
import io.lockstep.frontend.connection.RequestDefect;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.raft.bytes.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives a route one call of a batch as a request, and keeps the response as the call's result. */
final class CallChannel implements RequestChannel {
  private final Batch batch;
  private final RequestChannel ofBatch;
  private final int index;
  private final Call call;
  private final HeaderList responseHeaders = new HeaderList();
  private int status;
  private Bytes responseBody = Bytes.EMPTY;

  CallChannel(Batch batch, RequestChannel ofBatch, int index, Call call) {
    this.batch = batch;
    this.ofBatch = ofBatch;
    this.index = index;
    this.call = call;
  }

  int index() {
    return index;
  }

  /** Writes the result as a JSON object without line breaks. */
  void writeResult(JsonWriter json) {
    json.begin().field("index", index).field("status", status).name("headers").begin();
    for (int i = 0; i < responseHeaders.size(); i++) {
      json.field(responseHeaders.name(i).toString(), responseHeaders.value(i).toString());
    }
    json.end();
    if (hasOwnJson()) {
      json.name("json").raw(responseBody, responseBody.length() - "\n".length());
    } else if (!isText(responseBody)) {
      json.name("body_base64").base64(responseBody);
    } else if (!responseBody.isEmpty()) {
      json.name("body").utf8(responseBody);
    }
    json.end();
  }

  /**
   * Whether this node has written the body, as one line of JSON. A stored value can have the same
   * content type and any bytes, but its type is never one of these two objects.
   */
  @SuppressWarnings("ReferenceEquality") // Equal text is not enough.
  private boolean hasOwnJson() {
    CharSequence type = responseHeaders.first(HttpHeaders.CONTENT_TYPE);
    return type == HeaderNames.JSON || type == HeaderNames.PROBLEM_JSON;
  }

  /** False for most control characters, because each takes six bytes in a JSON string. */
  private static boolean isText(Bytes body) {
    for (int i = 0; i < body.length(); i++) {
      byte next = body.at(i);
      if (next >= 0 && Character.isISOControl(next) && "\t\n\r".indexOf(next) < 0) {
        return false;
      }
    }
    return Utf8.valid(body);
  }

  @Override
  public boolean isHttp2() {
    return ofBatch.isHttp2();
  }

  /** Always null: {@link Call#refusal} has more precise errors. */
  @Override
  public @Nullable RequestDefect defect() {
    return null;
  }

  @Override
  public String method() {
    return call.method();
  }

  @Override
  public String uri() {
    return call.path();
  }

  @Override
  public @Nullable String authority() {
    return ofBatch.authority();
  }

  @Override
  public @Nullable String header(CharSequence name) {
    return Objects.toString(call.headers().first(name), null);
  }

  @Override
  public List<String> headers(CharSequence name) {
    return call.headers().all(name);
  }

  @Override
  public long bodyLength() {
    return call.body().length();
  }

  @Override
  public boolean isBodyPending() {
    return false;
  }

  @Override
  public void read(BodyListener listener) {
    listener.chunk(Buffer.buffer(call.body().toArray()));
    listener.end();
  }

  @Override
  public void pause() {
    // The body has arrived, and stays here until it is read.
  }

  @Override
  public void resume() {
    // See pause.
  }

  @Override
  public void onReset(Runnable action) {
    // A client can cancel only the whole batch.
  }

  @Override
  public void putHeader(CharSequence name, CharSequence value) {
    responseHeaders.set(name, value);
  }

  @Override
  public @Nullable String responseHeader(CharSequence name) {
    return Objects.toString(responseHeaders.first(name), null);
  }

  @Override
  public boolean isHeadWritten() {
    return status != 0;
  }

  @Override
  public void announceClose() {
    ofBatch.announceClose();
  }

  @Override
  public boolean hasRoom(int bytesMax) {
    return ofBatch.hasRoom(bytesMax);
  }

  @Override
  public void send(int code, @Nullable Buffer body) {
    status = code;
    responseBody = body == null ? Bytes.EMPTY : Bytes.wrap(body.getBytes());
    batch.answered(this);
  }

  @Override
  public void begin(int code) {
    throw cannotStream();
  }

  @Override
  public void write(Buffer data, Runnable sent) {
    throw cannotStream();
  }

  @Override
  public void end() {
    throw cannotStream();
  }

  @Override
  public void end(@Nullable Buffer last, Map<String, String> trailers) {
    throw cannotStream();
  }

  @Override
  public void cut() {
    throw cannotStream();
  }

  private static IllegalStateException cannotStream() {
    return new IllegalStateException("a route that streams must refuse a call in a batch");
  }
}
