/// The routes for what the nodes have measured, from which the console draws its charts.
///
/// Routes run on the virtual thread of their request. Read [MetricsRoutes] first.
@NullMarked
package io.millrace.http.rest.metrics;

import org.jspecify.annotations.NullMarked;
