/// The routes that describe and change the cluster, its nodes and its quorum.
///
/// Routes run on the virtual thread of their request. Read [ClusterRoutes] first.
@NullMarked
package io.millrace.http.rest.cluster;

import org.jspecify.annotations.NullMarked;
