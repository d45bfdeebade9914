/** Tests of the gRPC transport. */
@NullMarked
package io.lockstep.http.etcd.grpc;

import org.jspecify.annotations.NullMarked;
