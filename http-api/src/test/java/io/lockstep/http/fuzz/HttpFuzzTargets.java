package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.frontend.fuzz.FuzzTarget;
import io.lockstep.frontend.fuzz.GeneratedHistory;
import io.lockstep.http.keys.TxnBodyFuzzing;
import io.lockstep.service.ServiceCodecFuzzing;
import java.util.List;

/** The fuzz targets of the HTTP API, and of the codecs below it. */
public final class HttpFuzzTargets {
  /**
   * The targets of this module. Add a new one at the end, because stored inputs begin with the
   * position of their target, and name it in {@code bin/lockstep-fuzz}.
   */
  public static final List<FuzzTarget> ALL =
      List.of(
          new FuzzTarget("json", ParserFuzzing::json, () -> texts(ParserFuzzing.JSON_SEEDS)),
          new FuzzTarget("query", ParserFuzzing::query, () -> texts(ParserFuzzing.QUERY_SEEDS)),
          new FuzzTarget("header", ParserFuzzing::header, () -> texts(ParserFuzzing.HEADER_SEEDS)),
          new FuzzTarget(
              "duration", ParserFuzzing::duration, () -> texts(ParserFuzzing.DURATION_SEEDS)),
          new FuzzTarget("txn", TxnBodyFuzzing::check, () -> RequestSeeds.bodies("POST /v1/txn")),
          new FuzzTarget("request", CodecFuzzing::request, () -> GeneratedHistory.ONE.requests),
          new FuzzTarget("result", CodecFuzzing::result, () -> GeneratedHistory.ONE.results),
          new FuzzTarget("service", ServiceCodecFuzzing::check, ServiceCodecFuzzing::seeds),
          new FuzzTarget("raft", CodecFuzzing::raftMessage, CodecFuzzing::raftMessageSeeds),
          new FuzzTarget("membership", CodecFuzzing::membership, CodecFuzzing::membershipSeeds),
          new FuzzTarget("snapshot", CodecFuzzing::snapshot, () -> GeneratedHistory.ONE.snapshots),
          new FuzzTarget(
              "http",
              FuzzedNode::check,
              () -> texts(RequestSeeds.ALL.stream().map(TextRequest::text).toList())),
          new FuzzTarget("fields", FieldFuzzing::check, FieldFuzzing::seeds));

  private HttpFuzzTargets() {}

  private static List<byte[]> texts(List<String> texts) {
    return texts.stream().map(text -> text.getBytes(UTF_8)).toList();
  }
}
