package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.hc.core5.http.message.BasicHeader;
import org.apache.hc.core5.http.message.HeaderGroup;

/** Writes the calls of a batch, and reads its results. A body in JSON is copied as it is. */
final class BatchJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** The response to the call at this position of the batch. */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares results.
  record Result(int index, int status, HeaderGroup headers, byte[] body) {}

  private BatchJson() {}

  static byte[] write(List<BatchedCall> calls) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(320 * calls.size());
    try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
      out.writeStartObject();
      out.writeArrayFieldStart("calls");
      for (BatchedCall call : calls) {
        write(call, out);
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private static void write(BatchedCall call, JsonGenerator out) throws IOException {
    boolean isJson = false;
    out.writeStartObject();
    out.writeStringField("method", call.request.method);
    out.writeStringField("path", call.target);
    out.writeObjectFieldStart("headers");
    for (Map.Entry<String, String> header : call.headers.entrySet()) {
      if (header.getKey().equals("Content-Type") && header.getValue().equals("application/json")) {
        isJson = true;
      } else {
        out.writeStringField(header.getKey(), header.getValue());
      }
    }
    out.writeEndObject();
    if (isJson) {
      out.writeFieldName("json");
      out.writeRawValue(new String(call.request.body, UTF_8));
    } else if (call.request.body.length > 0) {
      out.writeBinaryField("body_base64", call.request.body);
    }
    out.writeEndObject();
  }

  /** Reads one line of the response. */
  static Result read(byte[] line) throws ProtocolException {
    int index = -1;
    int status = 0;
    HeaderGroup headers = new HeaderGroup();
    byte[] body = new byte[0];
    try (JsonParser in = FACTORY.createParser(line)) {
      in.nextToken();
      for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
        in.nextToken();
        switch (field) {
          case "index" -> index = in.getIntValue();
          case "status" -> status = in.getIntValue();
          case "headers" -> readHeaders(in, headers);
          case "json" -> body = copyValue(in, line);
          case "body" -> body = in.getText().getBytes(UTF_8);
          case "body_base64" -> body = in.getBinaryValue();
          default -> in.skipChildren();
        }
      }
    } catch (IOException e) {
      status = 0;
    }
    if (status < 200) {
      throw new ProtocolException("the response to a batch has a line that is no result");
    }
    return new Result(index, status, headers, body);
  }

  private static void readHeaders(JsonParser in, HeaderGroup headers) throws IOException {
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      headers.addHeader(new BasicHeader(in.currentName(), in.nextTextValue()));
    }
  }

  @SuppressWarnings("deprecation") // Jackson before 2.13 lacks the newer names.
  private static byte[] copyValue(JsonParser in, byte[] line) throws IOException {
    int start = (int) in.getTokenLocation().getByteOffset();
    in.skipChildren().finishToken();
    return Arrays.copyOfRange(line, start, (int) in.getCurrentLocation().getByteOffset());
  }
}
