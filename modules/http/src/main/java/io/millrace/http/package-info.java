/// # http: the HTTP port
///
/// Serves health checks, metrics, the web console and the REST API ([io.millrace.http.rest]). [MonitoringServer]
/// is the server, [PrometheusMetrics] the metrics registry of a node, and [MetricsHistory] keeps samples of it.
/// [Readiness] says whether the node can serve clients. [ConsoleFiles] has the files of the console, which are in
/// the resources of this package: `app.js` chooses the page, and each page has a module with its name.
///
/// - **Responsible for** HTTP, the documents of its APIs, Prometheus' formats.
/// - **Not responsible for** partitions and groups, which it reaches with Kafka requests; what is measured, and what
///   makes a node ready.
/// - **Used by** `node`, which starts the server. Other modules record metrics through `Metrics` in `model`.
/// - **Thread** one virtual thread per request, so code here may block; metrics may be used on any thread.
///
/// Read [MonitoringServer] first.
///
/// ## Threads
///
/// - **Virtual threads** handle HTTP requests, and resolve the names of other nodes. For the REST API, one per
///   member of a consumer group sends its heartbeats, and one per node that leads partitions fetches from it to
///   wake the requests that wait for new records. A member of a share group has one for its heartbeats, and one
///   per leader while its workers wait.
/// - **Schema threads**, up to 64, parse and compare schemas for the registry, which can take seconds
///   (`ComputeThreads`).
@NullMarked
package io.millrace.http;

import org.jspecify.annotations.NullMarked;
