/// The routes for groups and their offsets, and the members that live on this node for HTTP clients.
///
/// Routes run on the virtual thread of their request. Each member has a virtual thread for its heartbeats.
/// Read [GroupRoutes] first, then [GroupMembers].
@NullMarked
package io.millrace.http.rest.group;

import org.jspecify.annotations.NullMarked;
