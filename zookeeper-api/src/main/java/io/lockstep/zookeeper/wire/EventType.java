package io.lockstep.zookeeper.wire;

/** What a watch reports. */
public enum EventType {
  CREATED(1),
  DELETED(2),
  DATA_CHANGED(3),
  CHILDREN_CHANGED(4);

  final int code;

  EventType(int code) {
    this.code = code;
  }
}
