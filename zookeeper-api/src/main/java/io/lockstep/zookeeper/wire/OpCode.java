package io.lockstep.zookeeper.wire;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations of ZooKeeper's protocol. */
public enum OpCode {
  CREATE(1),
  DELETE(2),
  EXISTS(3),
  GET_DATA(4),
  SET_DATA(5),
  GET_ACL(6),
  SET_ACL(7),
  GET_CHILDREN(8),
  SYNC(9),
  PING(11),
  GET_CHILDREN2(12),
  CHECK(13),
  MULTI(14),
  CREATE2(15),
  RECONFIG(16),
  CHECK_WATCHES(17),
  REMOVE_WATCHES(18),
  CREATE_CONTAINER(19),
  CREATE_TTL(21),
  MULTI_READ(22),
  AUTH(100),
  SET_WATCHES(101),
  SASL(102),
  GET_EPHEMERALS(103),
  GET_ALL_CHILDREN_NUMBER(104),
  SET_WATCHES2(105),
  ADD_WATCH(106),
  WHO_AM_I(107),
  CLOSE_SESSION(-11),
  /** Each other number. */
  UNKNOWN(Integer.MIN_VALUE);

  private static final Map<Integer, OpCode> BY_CODE =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(OpCode::code, op -> op));

  private final int code;

  OpCode(int code) {
    this.code = code;
  }

  public static OpCode of(int code) {
    return BY_CODE.getOrDefault(code, UNKNOWN);
  }

  public int code() {
    return code;
  }

  /** The name in logs and metrics, such as {@code get_data}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
