package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Operations on outlines. An outline is a response in which the last record of a field may be a
 * placeholder: a record without a key, whose version is the number of a {@link DeferredList}.
 */
final class Outlines {
  private Outlines() {}

  /** Part of a response's encoding. */
  sealed interface Part {
    long size();
  }

  /** Part that is in memory. */
  record Encoded(ByteString bytes) implements Part {
    @Override
    public long size() {
      return bytes.size();
    }
  }

  /** Part that is a deferred list. */
  record Deferred(DeferredList list) implements Part {
    @Override
    public long size() {
      return list.bytes();
    }
  }

  static KeyValue placeholder(int number) {
    return KeyValue.newBuilder().setVersion(number).build();
  }

  static boolean isPlaceholder(KeyValue kv) {
    return kv.getKey().isEmpty();
  }

  static DeferredList list(KeyValue placeholder, List<DeferredList> lists) {
    return lists.get(Math.toIntExact(placeholder.getVersion()));
  }

  /** Adds {@code count} and {@code more} of measured lists, and removes the empty lists. */
  static <R extends Message> R complete(R outline, List<DeferredList> lists) {
    return replace(
        outline,
        placeholder -> list(placeholder, lists).records() == 0 ? List.of() : List.of(placeholder),
        (range, placeholder) -> {
          DeferredList list = list(placeholder, lists);
          range.setCount(range.getCount() + list.count()).setMore(list.more());
        });
  }

  /** Replaces each placeholder by its records. */
  static <R extends Message> R fill(R outline, Function<KeyValue, List<KeyValue>> records) {
    return replace(outline, records, (range, placeholder) -> {});
  }

  @SuppressWarnings("unchecked") // each case returns a message of its argument's class
  private static <R extends Message> R replace(
      R outline,
      Function<KeyValue, List<KeyValue>> records,
      BiConsumer<RangeResponse.Builder, KeyValue> change) {
    return (R)
        switch (outline) {
          case RangeResponse range when endsInPlaceholder(range.getKvsList()) -> {
            KeyValue placeholder = range.getKvsList().getLast();
            RangeResponse.Builder changed = range.toBuilder().removeKvs(range.getKvsCount() - 1);
            change.accept(changed, placeholder);
            yield changed.addAllKvs(records.apply(placeholder)).build();
          }
          case DeleteRangeResponse delete when endsInPlaceholder(delete.getPrevKvsList()) ->
              delete.toBuilder()
                  .removePrevKvs(delete.getPrevKvsCount() - 1)
                  .addAllPrevKvs(records.apply(delete.getPrevKvsList().getLast()))
                  .build();
          case PutResponse put when put.hasPrevKv() && isPlaceholder(put.getPrevKv()) ->
              put.toBuilder().setPrevKv(records.apply(put.getPrevKv()).getFirst()).build();
          case TxnResponse txn -> {
            TxnResponse.Builder changed = txn.toBuilder().clearResponses();
            for (ResponseOp op : txn.getResponsesList()) {
              ResponseOp.Builder to = changed.addResponsesBuilder();
              op.getAllFields()
                  .forEach(
                      (kind, response) ->
                          to.setField(kind, replace((Message) response, records, change)));
            }
            yield changed.build();
          }
          default -> outline;
        };
  }

  private static boolean endsInPlaceholder(List<KeyValue> kvs) {
    return !kvs.isEmpty() && isPlaceholder(kvs.getLast());
  }

  /** Returns the encoding of the response that an outline and its measured lists stand for. */
  static List<Part> encoding(Message outline, List<DeferredList> lists) {
    List<Part> parts = new ArrayList<>();
    for (Map.Entry<FieldDescriptor, Object> entry : outline.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      if (entry.getValue() instanceof List<?> items
          && items.getLast() instanceof KeyValue last
          && isPlaceholder(last)) {
        parts.add(alone(outline, field, items.subList(0, items.size() - 1)));
        parts.add(new Deferred(list(last, lists)));
      } else if (entry.getValue() instanceof KeyValue only && isPlaceholder(only)) {
        parts.add(new Deferred(list(only, lists)));
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE
          && !field.getMessageType().equals(KeyValue.getDescriptor())) {
        List<?> items = entry.getValue() instanceof List<?> all ? all : List.of(entry.getValue());
        for (Object item : items) {
          List<Part> inner = encoding((Message) item, lists);
          parts.add(prefix(field, size(inner)));
          parts.addAll(inner);
        }
      } else {
        parts.add(alone(outline, field, entry.getValue()));
      }
    }
    return parts;
  }

  static long size(List<Part> parts) {
    return parts.stream().mapToLong(Part::size).sum();
  }

  /** Returns the encoding of one field. */
  private static Part alone(Message of, FieldDescriptor field, Object value) {
    return new Encoded(of.newBuilderForType().setField(field, value).build().toByteString());
  }

  /** Returns the tag and the length that precede a nested message. */
  private static Part prefix(FieldDescriptor field, long size) {
    int number = field.getNumber();
    byte[] prefix =
        new byte
            [CodedOutputStream.computeTagSize(number)
                + CodedOutputStream.computeUInt64SizeNoTag(size)];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(prefix);
      out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt64NoTag(size);
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    return new Encoded(ByteString.copyFrom(prefix));
  }
}
