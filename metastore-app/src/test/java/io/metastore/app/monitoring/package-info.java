/** Tests of the alerts and the dashboard, with a real Prometheus. */
@NullMarked
package io.metastore.app.monitoring;

import org.jspecify.annotations.NullMarked;
