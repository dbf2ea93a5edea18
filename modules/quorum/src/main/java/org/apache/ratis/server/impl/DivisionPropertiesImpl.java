package org.apache.ratis.server.impl;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;

/// The timeouts of a Raft server. The class of Ratis reads them once; this class reads them at each use, so that
/// they can change while the server runs. Thread-safe.
final class DivisionPropertiesImpl implements DivisionProperties {

    private final RaftProperties properties;

    /// Ratis draws a timeout by reading the minimum and then the maximum, which may have fallen below it meanwhile.
    private static final ThreadLocal<Integer> LAST_MIN_MS = ThreadLocal.withInitial(() -> 0);

    DivisionPropertiesImpl(RaftProperties properties) {
        this.properties = properties;
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return read(Rpc.TIMEOUT_MIN_KEY, Rpc.TIMEOUT_MIN_DEFAULT);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return read(Rpc.TIMEOUT_MAX_KEY, Rpc.TIMEOUT_MAX_DEFAULT);
    }

    @Override
    public int minRpcTimeoutMs() {
        int minMs = DivisionProperties.super.minRpcTimeoutMs();
        LAST_MIN_MS.set(minMs);
        return minMs;
    }

    @Override
    public int maxRpcTimeoutMs() {
        return Math.max(LAST_MIN_MS.get(), DivisionProperties.super.maxRpcTimeoutMs());
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return read(Rpc.SLEEP_TIME_KEY, Rpc.SLEEP_TIME_DEFAULT);
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return read(Rpc.SLOWNESS_TIMEOUT_KEY, Rpc.SLOWNESS_TIMEOUT_DEFAULT);
    }

    private TimeDuration read(String key, TimeDuration defaultValue) {
        return properties.getTimeDuration(key, defaultValue, TimeUnit.MILLISECONDS);
    }
}
