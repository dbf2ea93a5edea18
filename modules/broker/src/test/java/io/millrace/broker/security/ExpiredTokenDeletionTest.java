package io.millrace.broker.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.quorum.Quorum;
import io.millrace.request.ManualClock;
import io.millrace.request.ManualLoop;
import io.millrace.request.MemoryLog;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ExpiredTokenDeletionTest {

    private static final Uuid EXPIRED = new Uuid(1, 1);
    private static final Uuid VALID = new Uuid(1, 2);

    private final Quorum quorum = MemoryLog.quorum();
    private final ManualClock clock = new ManualClock();
    private final ManualLoop loop = new ManualLoop(0, clock);

    ExpiredTokenDeletionTest() throws IOException {}

    private void create(Uuid id, long lifetimeMs) {
        var lifetime = new TokenLifetime(1_000_000, lifetimeMs);
        var _ = quorum.submit(new CreateDelegationToken(id, "User:ada", false, "User:ada", List.of(), lifetime), loop);
    }

    private Set<Uuid> tokensAfter(long ms) {
        clock.advance(ms);
        loop.runTurn();
        return quorum.image().accessControl().delegationTokens().keySet();
    }

    @Test
    void theyAreDeletedInTheConfiguredInterval() {
        create(VALID, 1_000_000);
        create(EXPIRED, -1);
        var configs = TestRequests.configs(Map.of("delegation.token.expiry.check.interval.ms", "5000"));
        new ExpiredTokenDeletion(quorum, configs, clock, loop).start();
        assertEquals(Set.of(VALID, EXPIRED), tokensAfter(0));
        assertEquals(Set.of(VALID, EXPIRED), tokensAfter(4_999));
        assertEquals(Set.of(VALID), tokensAfter(1));
        create(EXPIRED, -1);
        assertEquals(Set.of(VALID), tokensAfter(5_000));
    }
}
