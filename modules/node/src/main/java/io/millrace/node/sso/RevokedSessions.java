package io.millrace.node.sso;

import java.time.Duration;
import org.apache.kafka.common.Uuid;

/// The console sessions that have logged out at any node. Any thread may use it.
public interface RevokedSessions {

    /// Does not block.
    boolean contains(Uuid session);

    /// Revokes a session for a period, and returns whether the cluster has confirmed that.
    boolean add(Uuid session, Duration period) throws InterruptedException;
}
