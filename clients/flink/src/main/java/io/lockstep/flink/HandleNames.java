package io.lockstep.flink;

import java.util.Locale;
import org.apache.flink.api.common.ApplicationID;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.checkpoint.CheckpointStoreUtil;
import org.apache.flink.runtime.jobmanager.ApplicationStoreUtil;
import org.apache.flink.runtime.jobmanager.ExecutionPlanStoreUtil;

/** Converts between Flink's ids and the last part of a key. */
enum HandleNames implements CheckpointStoreUtil, ExecutionPlanStoreUtil, ApplicationStoreUtil {
  INSTANCE;

  /** Pads the id, because Flink orders checkpoints by their names. */
  @Override
  public String checkpointIDToName(long id) {
    return String.format(Locale.ROOT, "%019d", id);
  }

  @Override
  public long nameToCheckpointID(String name) {
    return Long.parseLong(name);
  }

  @Override
  public String jobIDToName(JobID id) {
    return id.toHexString();
  }

  @Override
  public JobID nameToJobID(String name) {
    return JobID.fromHexString(name);
  }

  @Override
  public String applicationIdToName(ApplicationID id) {
    return id.toHexString();
  }

  @Override
  public ApplicationID nameToApplicationId(String name) {
    return ApplicationID.fromHexString(name);
  }
}
