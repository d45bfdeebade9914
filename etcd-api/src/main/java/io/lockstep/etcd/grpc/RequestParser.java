package io.lockstep.etcd.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.lockstep.etcd.EtcdError;
import io.lockstep.etcd.EtcdException;
import java.io.IOException;

/**
 * Parses request messages. A field of two bytes can become an object of a hundred, so the fields of
 * a large message must be counted first.
 */
final class RequestParser {
  static final int FIELDS_MAX = 100_000;
  private static final int NESTING_MAX = 64;

  private RequestParser() {}

  /**
   * Parses a message of the type of {@code empty}. Throws {@link EtcdException} if it is malformed.
   */
  static Message parse(byte[] message, Message empty) {
    try {
      return empty.getParserForType().parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw malformed(empty);
    }
  }

  /**
   * Counts the fields at all depths, and creates no objects for them. Throws {@link EtcdException}
   * if there are too many, or if the message is malformed.
   */
  static int countFields(byte[] message, Message empty) {
    try {
      return count(CodedInputStream.newInstance(message), empty.getDescriptorForType(), 0);
    } catch (IOException e) {
      throw malformed(empty);
    }
  }

  private static int count(CodedInputStream in, Descriptor type, int depth) throws IOException {
    if (depth > NESTING_MAX) {
      throw new EtcdException(EtcdError.TOO_LARGE);
    }
    int count = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      count += 1 + countInside(in, tag, type, depth);
      if (count > FIELDS_MAX) {
        throw new EtcdException(EtcdError.TOO_LARGE);
      }
    }
    return count;
  }

  /** Skips the value that follows {@code tag}, and returns the number of fields in it. */
  private static int countInside(CodedInputStream in, int tag, Descriptor type, int depth)
      throws IOException {
    int wireType = WireFormat.getTagWireType(tag);
    if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
      return 0; // The caller counts the fields of a group as its own.
    }
    FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    if (field == null || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      in.skipField(tag);
      return 0;
    }
    int length = in.readRawVarint32();
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      in.skipRawBytes(length);
      return field.isPackable() ? length : 0;
    }
    int outerLimit = in.pushLimit(length);
    int count = count(in, field.getMessageType(), depth + 1);
    in.popLimit(outerLimit);
    return count;
  }

  private static EtcdException malformed(Message empty) {
    String type = empty.getDescriptorForType().getFullName();
    return new EtcdException(
        GrpcErrors.malformed("error unmarshalling request: it is not a valid " + type));
  }
}
