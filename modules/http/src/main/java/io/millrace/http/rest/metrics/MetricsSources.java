package io.millrace.http.rest.metrics;

/// What the nodes have measured.
///
/// @param own    of this node
/// @param others of the other nodes
public record MetricsSources(SampledMetrics own, NodeMetrics others) {}
