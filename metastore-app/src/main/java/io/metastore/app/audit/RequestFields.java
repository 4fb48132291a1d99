package io.metastore.app.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.stream.Collectors;

/** List of the fields of requests that a line may show. No value or password is among them. */
final class RequestFields {
  private RequestFields() {}

  /**
   * Adds the fields of a request to a line, and returns the line. Of a transaction it adds one key.
   */
  static AuditLine copy(Message request, AuditLine line) {
    String type = request.getDescriptorForType().getName();
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      boolean set =
          field.isRepeated() ? request.getRepeatedFieldCount(field) > 0 : request.hasField(field);
      if (set
          || field.getType() == FieldDescriptor.Type.ENUM
          || field.getName().equals("allowed")) {
        copy(type, field.getName(), request.getField(field), line);
      }
    }
    return line;
  }

  private static void copy(String type, String field, Object value, AuditLine line) {
    String named = type.startsWith("AuthRole") ? "role" : "name";
    switch (field) {
      case "key", "range_end", "role", "revision", "alarm", "operation", "allowed" ->
          line.with(field, value);
      case "name", "user" -> line.with(value instanceof ByteString ? "key" : named, value);
      case "bytes_max", "keys_max" -> line.with(field, value);
      case "prefix" -> line.with("key", value);
      case "permType" -> line.with("permission", value);
      case "action" -> line.with("operation", value);
      case "lease" -> line.with(field, Long.toHexString((Long) value));
      case "ID", "targetID", "memberID" ->
          line.with(type.startsWith("Lease") ? "lease" : "member", Long.toHexString((Long) value));
      case "peerURLs" -> line.with("peer_urls", withoutPasswords((List<?>) value));
      case "clientURLs" -> line.with("client_urls", withoutPasswords((List<?>) value));
      case "perm", "leader", "request_range", "request_txn" -> copy((Message) value, line);
      case "compare", "success", "failure" -> copy((Message) ((List<?>) value).getFirst(), line);
      default -> {}
    }
  }

  private static String withoutPasswords(List<?> urls) {
    return urls.stream()
        .map(Object::toString)
        .map(url -> url.substring(url.lastIndexOf('@') + 1))
        .collect(Collectors.joining(","));
  }
}
