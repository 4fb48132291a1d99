/** Tests with a real API server of Kubernetes. */
@NullMarked
package io.metastore.app.kubernetes;

import org.jspecify.annotations.NullMarked;
