package io.metastore.api.provider;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Causes;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Explanation of a {@link LinkageError} by the library that it is about. Stateless. */
final class LibraryClash {
  private static final int CAUSES_MAX = 10;

  /**
   * Library of the plain artifacts, of which a program may bring another version.
   *
   * @param root package that contains the library
   * @param type class below that package that every version has
   */
  private record Library(String name, String root, String type) {
    boolean isNamedIn(String text) {
      // Not as the end of a relocated package. In a signature, L precedes the name of a class.
      return Pattern.compile("(^|[^\\w.]|L)" + Pattern.quote(root + ".")).matcher(text).find();
    }

    String origin() {
      String file = (root + "." + type).replace('.', '/') + ".class";
      URL found = LibraryClash.class.getClassLoader().getResource(file);
      return found == null ? "" : " (" + found.toString().replace("!/" + file, "") + ")";
    }
  }

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("Apache Ratis", "org.apache.ratis", "server.RaftServer"),
          new Library("protobuf", "com.google.protobuf", "Message"),
          new Library("Netty", "io.netty", "channel.Channel"),
          new Library("gRPC", "io.grpc", "Status"),
          new Library("Guava", "com.google.common", "base.Preconditions"),
          new Library("Jackson", "com.fasterxml.jackson", "core.JsonFactory"),
          new Library("the Prometheus client", "io.prometheus", "metrics.core.metrics.Counter"));

  private LibraryClash() {}

  /**
   * Returns the exception for the caller, whose message ends with the error.
   *
   * @param remedy the artifact that has a relocated copy of the library
   */
  static RefusedException refusal(LinkageError error, String remedy) {
    List<String> causes = new ArrayList<>();
    for (Throwable cause = error;
        cause != null && causes.size() < CAUSES_MAX;
        cause = cause.getCause()) {
      causes.add(cause.toString());
    }
    String text = String.join("\n", causes).replace('/', '.');
    Optional<Library> library = LIBRARIES.stream().filter(one -> one.isNamedIn(text)).findFirst();
    String explanation =
        library
            .map(
                one ->
                    "the program's version of %s%s does not fit MetaStore: depend on %s, which has its own copy"
                        .formatted(one.name(), one.origin(), remedy))
            .orElse(
                "a class is missing or does not fit: give all of MetaStore's artifacts"
                    + " one version with metastore-bom, and exclude none of their dependencies");
    return Causes.with(
        new RefusedException(
            ErrorCode.OTHER,
            explanation + "; " + (error.getMessage() == null ? causes.getLast() : error)),
        error);
  }
}
