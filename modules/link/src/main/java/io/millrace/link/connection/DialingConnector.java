package io.millrace.link.connection;

import io.millrace.model.Clock;
import io.millrace.model.link.SourceConfig;
import io.millrace.net.Dialer;
import io.millrace.rpc.HostResolver;
import java.util.LinkedHashMap;
import java.util.concurrent.Executor;

/// Connects to sources over a [Dialer]: with sockets, or in the simulator.
public final class DialingConnector implements SourceConnector {

    /// At this limit, the settings that were used least recently lose their tokens and tickets.
    private static final int MAX_CACHED = 64;

    private final Dialer dialer;
    private final Clock clock;
    private final Executor background;
    private final LoginPolicy policy;

    /// Lets the factories of a link share tokens and tickets. Guarded by `this`, which event loops lock briefly.
    private final LinkedHashMap<SourceConfig, SourceSecurity> cached = new LinkedHashMap<>();

    /// @param background runs the steps of logins, which are too slow for an event loop and may block
    public DialingConnector(Dialer dialer, Clock clock, Executor background, LoginPolicy policy) {
        this.dialer = dialer;
        this.clock = clock;
        this.background = background;
        this.policy = policy;
    }

    @Override
    public SourceConnection.Factory factory(SourceConfig config) {
        var parsed = SourceSecurity.parse(config, clock, policy);
        policy.checkKnownToAllNodes(config);
        var context = new DialContext(dialer, new HostResolver(), clock, background, share(config, parsed));
        return (broker, loop) -> new DialedConnection(context, broker, loop);
    }

    private synchronized SourceSecurity share(SourceConfig config, SourceSecurity parsed) {
        var shared = cached.getOrDefault(config, parsed);
        cached.putLast(config, shared);
        if (cached.size() > MAX_CACHED) cached.pollFirstEntry();
        return shared;
    }
}
