package io.metastore.protocol;

/**
 * User names as the origins of revisions have them. A name may be as large as a request, and
 * replies and backups repeat it for each revision. Part of the stored format. Stateless.
 */
public final class RecordedUser {
  private static final int CODE_POINTS_MAX = 1000;

  private RecordedUser() {}

  /** Returns the name, or its beginning and an ellipsis. */
  public static String of(String name) {
    return name.codePointCount(0, name.length()) <= CODE_POINTS_MAX
        ? name
        : name.substring(0, name.offsetByCodePoints(0, CODE_POINTS_MAX)) + "…";
  }
}
