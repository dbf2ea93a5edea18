package io.millrace.http.rest.group;

import java.nio.ByteBuffer;

/// Asks other nodes for members of groups whose clients poll this node now, for example behind a load balancer.
@FunctionalInterface
public interface OtherNodes {

    /// Asks a node to give up a member. Returns whether it had it; false if it does not answer.
    ///
    /// @param member see `RestApi.releaseMember`
    boolean releaseMember(int node, ByteBuffer member) throws InterruptedException;
}
