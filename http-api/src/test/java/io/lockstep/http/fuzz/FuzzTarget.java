package io.lockstep.http.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.http.etcd.EtcdJsonFuzzing;
import io.lockstep.http.etcd.grpc.GrpcFuzzing;
import io.lockstep.http.keys.TxnBodyFuzzing;
import io.lockstep.service.ServiceCodecFuzzing;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The fuzz targets. Each takes any bytes, and throws if it finds a bug. Add a new one at the end,
 * because stored inputs begin with the position of their target, and name it in {@code
 * bin/lockstep-fuzz}.
 */
@SuppressWarnings("ImmutableEnumChecker") // The fields are method references.
enum FuzzTarget {
  JSON(ParserFuzzing::json, () -> texts(ParserFuzzing.JSON_SEEDS)),
  QUERY(ParserFuzzing::query, () -> texts(ParserFuzzing.QUERY_SEEDS)),
  HEADER(ParserFuzzing::header, () -> texts(ParserFuzzing.HEADER_SEEDS)),
  DURATION(ParserFuzzing::duration, () -> texts(ParserFuzzing.DURATION_SEEDS)),
  TXN(TxnBodyFuzzing::check, () -> RequestSeeds.bodies("POST /v1/txn")),
  ETCD(EtcdJsonFuzzing::check, () -> RequestSeeds.bodies("POST /v3/kv/")),
  REQUEST(CodecFuzzing::request, () -> GeneratedHistory.ONE.requests),
  RESULT(CodecFuzzing::result, () -> GeneratedHistory.ONE.results),
  SERVICE(ServiceCodecFuzzing::check, ServiceCodecFuzzing::seeds),
  RAFT(CodecFuzzing::raftMessage, CodecFuzzing::raftMessageSeeds),
  MEMBERSHIP(CodecFuzzing::membership, CodecFuzzing::membershipSeeds),
  SNAPSHOT(CodecFuzzing::snapshot, () -> GeneratedHistory.ONE.snapshots),
  HTTP(FuzzedNode::check, () -> texts(RequestSeeds.ALL.stream().map(TextRequest::text).toList())),
  FIELDS(FieldFuzzing::check, FieldFuzzing::seeds),
  GRPC(GrpcFuzzing::check, GrpcFuzzing::seeds);

  final Consumer<byte[]> check;
  final Supplier<List<byte[]>> seeds;

  FuzzTarget(Consumer<byte[]> check, Supplier<List<byte[]>> seeds) {
    this.check = check;
    this.seeds = seeds;
  }

  /** The name on the command line, and of the directory with the findings. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  static FuzzTarget named(String text) {
    return Stream.of(values())
        .filter(target -> target.text().equals(text))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no fuzz target '"
                        + text
                        + "': choose from "
                        + Stream.of(values()).map(FuzzTarget::text).toList()));
  }

  private static List<byte[]> texts(List<String> texts) {
    return texts.stream().map(text -> text.getBytes(UTF_8)).toList();
  }
}
