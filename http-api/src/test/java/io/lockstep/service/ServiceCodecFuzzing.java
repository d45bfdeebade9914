package io.lockstep.service;

import io.lockstep.http.fuzz.CodecFuzzing;
import io.lockstep.http.fuzz.RequestSeeds;
import java.util.HexFormat;
import java.util.List;

/** The fuzz target for the messages between the services of two members. */
public final class ServiceCodecFuzzing {
  private ServiceCodecFuzzing() {}

  public static void check(byte[] input) {
    CodecFuzzing.roundTrip(input, ServiceCodec::decode, ServiceCodec::encode);
  }

  public static List<byte[]> seeds() {
    return RequestSeeds.resource("/released/service-messages.txt")
        .lines()
        .map(line -> HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1)))
        .toList();
  }
}
