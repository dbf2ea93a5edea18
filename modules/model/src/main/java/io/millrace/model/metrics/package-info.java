/// # model.metrics: the interface for reporting metrics
///
/// - **Responsible for** counters, gauges and histograms with names and labels.
/// - **Not responsible for** the format in which metrics are served.
/// - **Used by** every module that reports metrics; implemented by `http`.
/// - **Thread** every method may be called from any thread.
@NullMarked
package io.millrace.model.metrics;

import org.jspecify.annotations.NullMarked;
