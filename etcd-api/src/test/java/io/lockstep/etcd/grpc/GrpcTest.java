package io.lockstep.etcd.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.fixture.GrpcClient.Call;
import io.lockstep.etcd.fixture.GrpcClient.Status;
import io.lockstep.etcd.proto.HealthCheckRequest;
import io.lockstep.etcd.proto.HealthCheckResponse;
import io.lockstep.etcd.proto.HealthCheckResponse.ServingStatus;
import io.lockstep.etcd.proto.LeaseGrantRequest;
import io.lockstep.etcd.proto.LeaseGrantResponse;
import io.lockstep.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.etcd.proto.LeaseKeepAliveResponse;
import io.lockstep.etcd.proto.LockRequest;
import io.lockstep.etcd.proto.PutRequest;
import io.lockstep.etcd.proto.RangeRequest;
import io.lockstep.etcd.proto.RangeResponse;
import io.lockstep.etcd.proto.RequestOp;
import io.lockstep.etcd.proto.SnapshotRequest;
import io.lockstep.etcd.proto.SnapshotResponse;
import io.lockstep.etcd.proto.TxnRequest;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol of gRPC: framing, limits, metadata and statuses. */
class GrpcTest {
  static final String PUT = "/etcdserverpb.KV/Put";
  static final String RANGE = "/etcdserverpb.KV/Range";
  static final String WATCH = "/etcdserverpb.Watch/Watch";
  static final String KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive";
  static final String HEALTH = "/grpc.health.v1.Health/";
  private static final String TXN = "/etcdserverpb.KV/Txn";
  private static final String LOCK = "/v3lockpb.Lock/Lock";

  private static TestNode node;
  private static GrpcClient grpc;

  @BeforeAll
  static void connect() {
    node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    grpc = new GrpcClient(node.port());
  }

  @AfterAll
  static void disconnect() {
    grpc.close();
    node.close();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  /** Reads the keys that begin with {@code name} and a slash. */
  static RangeRequest below(String name) {
    return RangeRequest.newBuilder()
        .setKey(bytes(name + "/"))
        .setRangeEnd(bytes(name + "0"))
        .build();
  }

  private static RangeResponse read(String name) {
    return grpc.call(RANGE, below(name)).next(RangeResponse.getDefaultInstance());
  }

  private static long grant() {
    return grpc.call(
            "/etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(600).build())
        .next(LeaseGrantResponse.getDefaultInstance())
        .getID();
  }

  @Test
  void largeRangeArrivesAsOneMessage() {
    String value = "v".repeat(400_000);
    for (int i = 0; i < 10; i++) {
      assertEquals(Status.OK, grpc.call(PUT, put("large/" + i, value)).status());
    }
    Call call = grpc.call(RANGE, below("large"));
    RangeResponse response = call.next(RangeResponse.getDefaultInstance());
    assertEquals(10, response.getCount());
    assertEquals(
        Collections.nCopies(10, bytes(value)),
        response.getKvsList().stream().map(kv -> kv.getValue()).toList());
    assertNull(call.poll(response));
    assertEquals(Status.OK, call.status());
  }

  @Test
  void streamAnswersEachMessageWhereverTheChunksEnd() {
    long lease = grant();
    byte[] frame = Frames.of(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    Call call = grpc.start(KEEP_ALIVE);
    for (byte next : frame) {
      call.sendBytes(new byte[] {next});
    }
    assertEquals(600, call.next(LeaseKeepAliveResponse.getDefaultInstance()).getTTL());
    int count = 3_000;
    ByteArrayOutputStream many = new ByteArrayOutputStream();
    for (int i = 1; i <= count; i++) {
      many.writeBytes(Frames.of(LeaseKeepAliveRequest.newBuilder().setID(-i).build()));
    }
    call.sendBytes(many.toByteArray()).end();
    for (int i = 1; i <= count; i++) {
      assertEquals(-i, call.next(LeaseKeepAliveResponse.getDefaultInstance()).getID());
    }
    assertEquals(Status.OK, call.status());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KV/Range       |                      | 13 | exactly one complete request
          KV/Range       | 0000000003 0a01      | 13 | exactly one complete request
          KV/Range       | 0000000000 0000000000 | 13 | exactly one complete request
          KV/Range       | 0100000000           | 13 | compressed flag set
          KV/Range       | 0000000002 0a05      | 13 | not a valid etcdserverpb.RangeRequest
          KV/Range       | 00ffffffff           |  8 | larger than max (4294967295 vs. 2097152)
          KV/Range       | 0000000000           |  3 | etcdserver: key is not provided
          KV/Range       | 0000000005 0a01612809 |  3 | sort
          Watch/Watch    | 0000004401           |  8 | larger than max (17409 vs. 17408)
          Watch/Watch    | 0000000002 0a        | 13 | ends inside a message
          Watch/Watch    | 0000000001 0a        | 13 | not a valid etcdserverpb.WatchRequest
          KV/RangeStream | 0000000000           | 12 | unknown method RangeStream for service etcd
          Other/Range    | 0000000000           | 12 | unknown service etcdserverpb.Other
          """)
  void invalidBodyOrMethodIsRefusedWithItsCause(String method, String hex, int code, String cause) {
    byte[] body = HexFormat.of().parseHex(hex == null ? "" : hex.replace(" ", ""));
    assertRefused(code, cause, grpc.start("/etcdserverpb." + method).sendBytes(body).end());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          grpc-encoding: gzip                 | 12 | not installed for grpc-encoding "gzip"
          content-type: application/grpc+json | 12 | send protobuf
          grpc-timeout: 5s                    | 13 | malformed grpc-timeout
          grpc-timeout: 123456789S            | 13 | malformed grpc-timeout
          grpc-timeout: -1S                   | 13 | malformed grpc-timeout
          grpc-timeout: 0n                    |  4 | context deadline exceeded
          grpc-timeout: 99999999H             |  0 | ''
          grpc-encoding: identity             |  0 | ''
          content-type: Application/gRPC+proto | 0 | ''
          hasleader: true                     |  0 | ''
          """)
  void metadataIsChecked(String metadata, int code, String cause) {
    assertRefused(code, cause, grpc.call(RANGE, below("none"), metadata));
  }

  private static void assertRefused(int code, String cause, Call call) {
    Status status = call.status();
    assertEquals(code, status.code(), status::message);
    assertTrue(status.message().contains(cause), status::message);
  }

  @Test
  void requestPastALimitIsRefusedAndOtherStreamsContinue() {
    Call open = grpc.start(KEEP_ALIVE);
    assertRefused(8, "larger than max", grpc.call(PUT, put("a", "v".repeat(3 << 20))));
    assertRefused(3, "request is too large", grpc.call(PUT, put("a", "v".repeat(1_900_000))));
    TxnRequest.Builder wide = TxnRequest.newBuilder();
    wide.addAllSuccess(Collections.nCopies(1_000_000, RequestOp.getDefaultInstance()));
    assertRefused(3, "request is too large", grpc.call(TXN, wide.build()));
    TxnRequest deep = TxnRequest.getDefaultInstance();
    for (int i = 0; i < 200; i++) {
      deep = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(deep)).build();
    }
    assertRefused(3, "request is too large", grpc.call(TXN, deep));
    open.send(LeaseKeepAliveRequest.newBuilder().setID(grant()).build());
    assertEquals(600, open.next(LeaseKeepAliveResponse.getDefaultInstance()).getTTL());
    open.cancel();
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 10_000})
  void transactionNestedDeeperThanAStackIsRefused(int depth) {
    // Each level is bytes in an unknown field, because the test's own stack is no deeper.
    TxnRequest deep = TxnRequest.getDefaultInstance();
    for (int level = 0; level < depth; level++) {
      UnknownFieldSet op = field(RequestOp.REQUEST_TXN_FIELD_NUMBER, deep.toByteString());
      UnknownFieldSet success = field(TxnRequest.SUCCESS_FIELD_NUMBER, op.toByteString());
      deep = TxnRequest.newBuilder().setUnknownFields(success).build();
    }
    assertRefused(3, "request is too large", grpc.call(TXN, deep));
  }

  private static UnknownFieldSet field(int number, ByteString value) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build();
  }

  @Test
  void waiterLeavesTheQueueAtItsDeadlineOrWhenItCancels() {
    LockRequest.Builder lock = LockRequest.newBuilder().setName(bytes("lock"));
    assertEquals(Status.OK, grpc.call(LOCK, lock.setLease(grant()).build()).status());
    Call late = grpc.call(LOCK, lock.setLease(grant()).build(), "grpc-timeout: 300m");
    assertEquals(new Status(4, "context deadline exceeded"), late.status());
    Waiting.until("the first waiter has left", () -> read("lock").getCount() == 1);

    Call canceled = grpc.call(LOCK, lock.setLease(grant()).build());
    Waiting.until("the second one waits", () -> read("lock").getCount() == 2);
    canceled.cancel();
    Waiting.until("the second waiter has left", () -> read("lock").getCount() == 1);
  }

  @Test
  void snapshotIsPaddedAndEndsWithItsHash() throws Exception {
    Call call =
        grpc.call("/etcdserverpb.Maintenance/Snapshot", SnapshotRequest.getDefaultInstance());
    ByteArrayOutputStream blobs = new ByteArrayOutputStream();
    SnapshotResponse empty = SnapshotResponse.getDefaultInstance();
    for (SnapshotResponse piece = call.poll(empty); piece != null; piece = call.poll(empty)) {
      piece.getBlob().writeTo(blobs);
    }
    assertEquals(Status.OK, call.status());
    byte[] file = blobs.toByteArray();
    assertEquals(32, file.length % 512);
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, file.length - 32)),
        Arrays.copyOfRange(file, file.length - 32, file.length));
  }

  @Test
  void healthServiceKnowsOnlyTheWholeServer() {
    HealthCheckResponse empty = HealthCheckResponse.getDefaultInstance();
    Call server = grpc.call(HEALTH + "Check", HealthCheckRequest.getDefaultInstance());
    assertEquals(ServingStatus.SERVING, server.next(empty).getStatus());
    assertEquals(Status.OK, server.status());
    HealthCheckRequest other = HealthCheckRequest.newBuilder().setService("other").build();
    assertEquals(new Status(5, "unknown service"), grpc.call(HEALTH + "Check", other).status());
    Call watch = grpc.call(HEALTH + "Watch", other);
    assertEquals(ServingStatus.SERVICE_UNKNOWN, watch.next(empty).getStatus());
    watch.cancel();
  }

  @Test
  void statusMessageIsPercentEncodedAndShort() {
    assertEquals("%20a b%25%0D%0A%C3%A4%20", GrpcErrors.percentEncoded(" a b%\r\nä "));
    assertEquals("x".repeat(1_024), GrpcErrors.percentEncoded("x".repeat(100_000)));
  }
}
