package io.metastore.app.audit;

/**
 * Sender of a request, as the audit log names it.
 *
 * @param address host and port, or {@code unix}
 * @param proven true for an existing user; false for a stranger, which at most claims that name
 */
public record AuditedCaller(String user, String address, boolean proven) {
  String host() {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? address : address.substring(0, colon);
  }
}
