package io.millrace.http.rest.metrics;

import io.millrace.model.metrics.MemoryAccount;

/// What the nodes have measured.
///
/// @param own    of this node
/// @param others of the other nodes
/// @param heap   in which the HTTP members of groups count
public record MetricsSources(SampledMetrics own, NodeMetrics others, MemoryAccount heap) {}
