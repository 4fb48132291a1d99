/**
 * The audit log: which requests get a line, what a line contains, and the file.
 *
 * <p>Any thread makes lines and queues them. One thread writes them, so no request waits for the
 * disk. Only {@code AuditFile} uses Logback, and an embedded member never loads that class.
 */
@NullMarked
package io.metastore.app.audit;

import org.jspecify.annotations.NullMarked;
