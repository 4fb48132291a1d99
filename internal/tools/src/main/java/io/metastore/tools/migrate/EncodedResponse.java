package io.metastore.tools.migrate;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.io.InputStream;

/**
 * Response of a watch that is decoded in fragments. Decoded as a whole, many small events take
 * several times their size on the heap.
 *
 * <p>Belongs to one thread at a time.
 */
final class EncodedResponse {
  /** Leaves a message as it has arrived. */
  static final MethodDescriptor.Marshaller<EncodedResponse> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(EncodedResponse response) {
          return response.rest.newInput();
        }

        @Override
        public EncodedResponse parse(InputStream message) {
          try {
            return new EncodedResponse(ByteString.readFrom(message));
          } catch (IOException e) {
            throw unreadable(e);
          }
        }
      };

  private ByteString rest;
  // True if the source has marked the whole response as a fragment.
  private boolean fragment;

  EncodedResponse(ByteString encoded) {
    rest = encoded;
  }

  /** Returns the size of the part that is not decoded yet. */
  int bytes() {
    return rest.size();
  }

  /** Decodes the next fragment. Any sequence of whole fields is a message. */
  WatchResponse next() {
    try {
      CodedInputStream fields = rest.newCodedInput();
      while (!fields.isAtEnd() && fields.getTotalBytesRead() < EventPieces.BYTES_MAX) {
        var _ = fields.skipField(fields.readTag());
      }
      int end = fields.getTotalBytesRead();
      WatchResponse.Builder part = WatchResponse.newBuilder().mergeFrom(rest.substring(0, end));
      rest = rest.substring(end);
      fragment |= part.getFragment();
      return part.setFragment(fragment || !rest.isEmpty()).build();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static RuntimeException unreadable(IOException e) {
    return Status.DATA_LOSS
        .withDescription("unreadable response")
        .withCause(e)
        .asRuntimeException();
  }
}
