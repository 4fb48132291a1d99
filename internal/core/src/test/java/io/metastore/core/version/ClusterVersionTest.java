package io.metastore.core.version;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.metastore.core.message.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The table of cluster versions against the messages that a log entry can contain. */
class ClusterVersionTest {
  private static void addFields(Descriptor message, Set<String> fields) {
    for (FieldDescriptor field : message.getFields()) {
      if (fields.add(field.getFullName())
          && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        addFields(field.getMessageType(), fields);
      }
    }
  }

  @Test
  void everyFieldOfTheLogHasAVersion() throws IOException {
    Set<String> listed = new TreeSet<>();
    try (InputStream in = getClass().getResourceAsStream("log-fields-2.txt")) {
      new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(listed::add);
    }
    for (ClusterVersion version : ClusterVersion.values()) {
      listed.addAll(version.logFields());
    }
    Set<String> fields = new TreeSet<>();
    addFields(Entry.getDescriptor(), fields);

    Set<String> unlisted = new TreeSet<>(fields);
    unlisted.removeAll(listed);
    assertEquals(Set.of(), unlisted, "older members would ignore these: add a ClusterVersion");
    listed.removeAll(fields);
    assertEquals(Set.of(), listed, "logs of earlier releases have these");
  }
}
