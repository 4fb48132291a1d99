package io.metastore.app.config;

import java.nio.file.Path;
import java.util.List;

/**
 * Audit log of a member.
 *
 * @param file absolute path
 * @param prefixes prefixes of the keys whose writes are logged
 * @param kept number of rotated files that are kept
 */
public record AuditOptions(Path file, List<String> prefixes, long fileBytesMax, int kept) {}
