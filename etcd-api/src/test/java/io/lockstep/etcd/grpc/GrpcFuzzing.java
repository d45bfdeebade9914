package io.lockstep.etcd.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.lockstep.etcd.EtcdException;
import io.lockstep.etcd.EtcdJsonFuzzing;
import io.lockstep.etcd.EtcdMethod;
import io.lockstep.etcd.EtcdMethods;
import io.lockstep.etcd.gateway.ProtoJsonReader;
import io.lockstep.frontend.fuzz.Parsing;
import io.lockstep.http.fuzz.RequestSeeds;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** The fuzz target for gRPC. It reads the input as a body, and as the request of each method. */
public final class GrpcFuzzing {
  private GrpcFuzzing() {}

  public static void check(byte[] input) {
    Parsing.attempt(input, EtcdException.class, () -> Frames.onlyMessage(Bytes.wrap(input)));
    assertEquals(split(input, input.length), split(input, 3));
    for (EtcdMethod method : EtcdMethods.all()) {
      Parsing.attempt(
          input, EtcdException.class, () -> RequestParser.countFields(input, method.request()));
      Message request =
          Parsing.attempt(
              input, EtcdException.class, () -> RequestParser.parse(input, method.request()));
      if (request != null) {
        EtcdJsonFuzzing.submit(input, request);
      }
    }
  }

  /** The messages of a body that arrives in chunks, and the error that ends it. */
  private static List<String> split(byte[] body, int chunkBytes) {
    List<String> messages = new ArrayList<>();
    FrameReader reader = new FrameReader();
    try {
      for (int from = 0; from < body.length; from += chunkBytes) {
        reader.add(Arrays.copyOfRange(body, from, Math.min(body.length, from + chunkBytes)));
        for (byte[] next = reader.next(); next != null; next = reader.next()) {
          messages.add(HexFormat.of().formatHex(next));
        }
      }
    } catch (EtcdException e) {
      messages.add(e.error().message());
    }
    return messages;
  }

  /** The requests of the gateway's seeds in protobuf, with and without their prefix. */
  public static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (EtcdMethod method : EtcdMethods.all()) {
      for (byte[] json : RequestSeeds.bodies("POST /v3/" + method.paths().getFirst() + "\n")) {
        for (Message request : ProtoJsonReader.stream(Bytes.wrap(json), method.request())) {
          seeds.add(request.toByteArray());
          seeds.add(Frames.of(request));
        }
      }
    }
    return seeds;
  }
}
