package io.metastore.raft.options;

import io.metastore.api.storage.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;

/** Descriptions of file system failures for operators. Stateless. */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns true if the disk failed or is full. Returns false if a path is wrong or a file has
   * wrong contents. The innermost {@link IOException} decides.
   */
  public static boolean isDiskFailure(Throwable failure) {
    boolean disk = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException error) {
        disk =
            switch (error) {
              case AccessDeniedException denied -> false;
              case NoSuchFileException missing -> false;
              case FileAlreadyExistsException exists -> false;
              case NotDirectoryException file -> false;
              case FileSystemLoopException loop -> false;
              case EOFException tooShort -> false;
              default -> true;
            };
      }
    }
    return disk;
  }

  /** Returns true if a description of a failure says that there is no room left. */
  public static boolean saysFull(String description) {
    String lower = description.toLowerCase(Locale.ROOT);
    return lower.contains("no space left") || lower.contains("quota exceeded");
  }

  /** Returns true if the system has refused a read. Unlike wrong contents, that may pass. */
  public static boolean isReadError(Throwable failure) {
    String lower = describeRootCause(failure).toLowerCase(Locale.ROOT);
    return lower.contains("input/output error") || lower.contains("while pread");
  }

  /** Returns the kind of a refusal that a failure of the disk or of the data causes. */
  public static StartException.Kind kind(Throwable failure) {
    if (failure instanceof StorageException refusal && refusal.isNewerFormat()) {
      return StartException.Kind.SETTING;
    }
    // An engine in native code has exceptions of its own, with the system's text.
    return isDiskFailure(failure) || isReadError(failure) || saysFull(describeRootCause(failure))
        ? StartException.Kind.DISK
        : StartException.Kind.DATA;
  }

  /** Describes the innermost cause that has a description, in one line. */
  public static String describeRootCause(Throwable failure) {
    Throwable cause = failure;
    for (Throwable inner = failure.getCause(); inner != null; inner = inner.getCause()) {
      if (inner instanceof IOException || inner.getMessage() != null) {
        cause = inner;
      }
    }
    return cause instanceof IOException error
        ? describe(error)
        : String.valueOf(cause.getMessage());
  }

  /**
   * Describes a failure in one line. Most of Java's exceptions have only the file in their message,
   * and the reason in their class name.
   */
  public static String describe(IOException e) {
    if (!(e instanceof FileSystemException error)) {
      return e.getMessage() == null ? "input or output failed" : e.getMessage();
    }
    String what =
        switch (error) {
          case AccessDeniedException denied -> "permission denied";
          case NoSuchFileException missing -> "there is no such file or folder";
          case FileAlreadyExistsException exists -> "there is a file of that name";
          case NotDirectoryException file -> "not a folder";
          case FileSystemLoopException loop -> "symbolic links form a loop";
          default -> error.getReason() == null ? "input or output failed" : error.getReason();
        };
    return error.getFile() == null ? what : error.getFile() + ": " + what;
  }
}
