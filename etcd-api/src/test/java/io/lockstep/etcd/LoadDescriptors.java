package io.lockstep.etcd;

import io.lockstep.etcd.proto.KvProto;
import io.lockstep.etcd.proto.LeaseProto;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Loads protobuf's classes before the tests. The tests have no class cache, so on a busy machine
 * the first request would spend its whole timeout on that.
 */
public final class LoadDescriptors implements TestExecutionListener {
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    if (plan.containsTests()) {
      var _ = KvProto.getDescriptor();
      var _ = LeaseProto.getDescriptor();
    }
  }
}
