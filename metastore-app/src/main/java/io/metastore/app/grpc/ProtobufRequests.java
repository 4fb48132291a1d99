package io.metastore.app.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.txn.NestingLimit;
import java.io.IOException;
import java.io.InputStream;

/**
 * Decoder of the requests of one method in protobuf's encoding.
 *
 * <p>Protobuf's parser has no limit for the number of objects. So a first pass, which creates none,
 * announces the items of all lists to the {@link Decoding}. Unknown fields are dropped.
 *
 * <p>Thread-safe.
 */
final class ProtobufRequests<Q extends Message> {
  /** Text of grpc-go, which adds details that depend on its decoder. */
  static final Status UNREADABLE =
      Status.INTERNAL.withDescription(
          "grpc: error unmarshalling request: not a message of this method, or nested too deep");

  /** A smaller request needs no first pass, because an object takes at least two of its bytes. */
  private static final int SCANNED_BYTES_MIN = 2 * Decoding.UNCOUNTED_BYTES / Decoding.OBJECT_BYTES;

  /** A grant of this size keeps its unknown fields, because the mark of a fixed term is one. */
  private static final int MARKED_GRANT_BYTES_MAX = 32;

  private static final int PIECE_BYTES = 64 << 10;

  private final Q prototype;
  private final Parser<Q> plain;
  private final Parser<Q> discarding;
  private final RequestLimits limits;

  @SuppressWarnings("unchecked") // a parser creates messages of its prototype's class
  ProtobufRequests(Q prototype, RequestLimits limits) {
    this.prototype = prototype;
    this.plain = (Parser<Q>) prototype.getParserForType();
    this.discarding = DiscardUnknownFieldsParser.wrap(plain);
    this.limits = limits;
  }

  /** Returns the request in a stream. */
  Q read(InputStream stream) throws RefusedRequestException {
    try (Decoding decoding = new Decoding(limits)) {
      byte[] encoded = bytes(stream, decoding);
      if (encoded.length >= SCANNED_BYTES_MIN) {
        scan(input(encoded), prototype.getDescriptorForType(), 0, decoding);
      }
      boolean mayBeMarked =
          prototype instanceof LeaseGrantRequest && encoded.length <= MARKED_GRANT_BYTES_MAX;
      CodedInputStream in = input(encoded);
      Q request = (mayBeMarked ? plain : discarding).parseFrom(in);
      in.checkLastTagWas(0);
      return request;
    } catch (IOException | StatusRuntimeException e) {
      throw new RefusedRequestException(UNREADABLE);
    }
  }

  private byte[] bytes(InputStream stream, Decoding decoding)
      throws IOException, RefusedRequestException {
    if (!(stream instanceof KnownLength)) {
      return inflate(stream, decoding);
    }
    int size = stream.available();
    announce(size, size, decoding);
    byte[] encoded = new byte[size];
    stream.readNBytes(encoded, 0, size);
    return encoded;
  }

  /** Reads a compressed request, whose size shows only at its end. */
  private byte[] inflate(InputStream stream, Decoding decoding)
      throws IOException, RefusedRequestException {
    ByteString all = ByteString.EMPTY;
    while (true) {
      byte[] piece = stream.readNBytes(PIECE_BYTES);
      all = all.concat(UnsafeByteOperations.unsafeWrap(piece));
      announce(piece.length, all.size(), decoding);
      if (piece.length < PIECE_BYTES) {
        return all.toByteArray();
      }
    }
  }

  private void announce(int moreBytes, int size, Decoding decoding) throws RefusedRequestException {
    if (size > limits.bytesMax()) {
      throw new RefusedRequestException(limits.tooLong(size));
    }
    // Only the message counts, or the largest one would not fit into the pool's own part. Each
    // event loop has the encoded bytes of one request at a time.
    decoding.addBuffers(moreBytes);
  }

  private static CodedInputStream input(byte[] encoded) {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    in.setRecursionLimit(NestingLimit.REQUEST_MESSAGES_MAX);
    return in;
  }

  private static void scan(CodedInputStream in, Descriptor type, int depth, Decoding decoding)
      throws IOException, RefusedRequestException {
    if (depth > NestingLimit.REQUEST_MESSAGES_MAX) {
      throw new RefusedRequestException(UNREADABLE);
    }
    // Encoders send a list in one run. The items of a scattered list still count as memory.
    int previous = 0;
    int run = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      run = tag == previous ? run + 1 : 1;
      previous = tag;
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean delimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (field != null && field.isRepeated() && (delimited || field.isPackable())) {
        decoding.addItem(field, run);
      }
      if (field != null && delimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        scan(in, field.getMessageType(), depth + 1, decoding);
        in.popLimit(outer);
      } else if (field != null && delimited && field.isPackable()) {
        int bytes = in.readRawVarint32();
        in.skipRawBytes(bytes);
        decoding.addBuffers((long) bytes * Decoding.itemBytes(field)); // an item may be one byte
      } else if (!in.skipField(tag)) {
        throw new RefusedRequestException(UNREADABLE);
      }
    }
  }
}
