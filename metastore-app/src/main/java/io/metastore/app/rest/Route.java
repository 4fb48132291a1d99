package io.metastore.app.rest;

import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Path of the API with the handlers of its methods.
 *
 * @param path path as in the OpenAPI document. The variable part, in braces, is the name of a
 *     resource. An {@code id} has no slash; any other name is the whole rest of the path
 * @param pattern the same as an expression with one group
 * @param methods handler of each method, in the order of the header Allow
 */
record Route(String path, Pattern pattern, Map<String, Consumer<ApiRequest>> methods) {
  private static final String ID = "{id}";

  static Route of(String path, Map<String, Consumer<ApiRequest>> methods) {
    int start = path.indexOf('{');
    int end = path.indexOf('}') + 1;
    String expression =
        start < 0
            ? Pattern.quote(path) + "()"
            : Pattern.quote(path.substring(0, start))
                + (path.contains(ID) ? "([^/]+)" : "(.*)")
                + Pattern.quote(path.substring(end));
    return new Route(path, Pattern.compile(expression, Pattern.DOTALL), methods);
  }

  /** Returns the constant part at the beginning of the path. */
  String prefix() {
    int start = path.indexOf('{');
    return start < 0 ? path : path.substring(0, start);
  }

  /** Returns the match of a path; its group is the name of the resource. */
  Matcher match(String requested) {
    return pattern.matcher(requested);
  }
}
