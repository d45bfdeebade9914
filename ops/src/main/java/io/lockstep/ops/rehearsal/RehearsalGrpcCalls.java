package io.lockstep.ops.rehearsal;

import com.google.protobuf.ByteString;
import io.lockstep.http.etcd.proto.Compare;
import io.lockstep.http.etcd.proto.LeaseGrantRequest;
import io.lockstep.http.etcd.proto.LeaseKeepAliveRequest;
import io.lockstep.http.etcd.proto.MemberListRequest;
import io.lockstep.http.etcd.proto.PutRequest;
import io.lockstep.http.etcd.proto.RangeRequest;
import io.lockstep.http.etcd.proto.RequestOp;
import io.lockstep.http.etcd.proto.StatusRequest;
import io.lockstep.http.etcd.proto.TxnRequest;
import io.lockstep.http.etcd.proto.WatchCreateRequest;
import io.lockstep.http.etcd.proto.WatchRequest;
import java.io.IOException;

/** The gRPC calls of the rehearsal: those that etcdctl and Kubernetes make most. */
final class RehearsalGrpcCalls {
  private static final long LEASE = 1;
  private static final ByteString VALUE = ByteString.copyFromUtf8("rehearsal-".repeat(25));

  private RehearsalGrpcCalls() {}

  /** Makes the calls with which a client starts, and leaves a watch of {@code key} open. */
  static void begin(RehearsalGrpcClient client, String key) throws IOException {
    client.call("/etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance());
    client.call("/etcdserverpb.Cluster/MemberList", MemberListRequest.getDefaultInstance());
    client.call(
        "/etcdserverpb.Lease/LeaseGrant",
        LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build());
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setPrevKv(true);
    client.beginStream(
        "/etcdserverpb.Watch/Watch", WatchRequest.newBuilder().setCreateRequest(watch).build());
  }

  /** Writes and reads {@code key}, and renews the lease. */
  static void use(RehearsalGrpcClient client, String key) throws IOException {
    ByteString name = ByteString.copyFromUtf8(key);
    PutRequest put = PutRequest.newBuilder().setKey(name).setValue(VALUE).build();
    RangeRequest range = RangeRequest.newBuilder().setKey(name).build();
    client.call(
        "/etcdserverpb.KV/Txn",
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(name)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(RequestOp.newBuilder().setRequestRange(range))
            .build());
    client.call("/etcdserverpb.KV/Put", put);
    client.call("/etcdserverpb.KV/Range", range);
    client.call(
        "/etcdserverpb.Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
  }
}
