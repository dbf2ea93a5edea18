package io.millrace.cli.command;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/// Fits the settings of a client file to each kind of Kafka client.
///
/// One file serves all commands, but it was written for one application, and against Kafka's defaults. Kafka's
/// clients refuse timeouts that contradict each other, and some settings of the other kinds of client.
public final class ClientSettings {

    private static final String API_TIMEOUT = "default.api.timeout.ms";
    private static final String REQUEST_TIMEOUT = "request.timeout.ms";
    private static final String DELIVERY_TIMEOUT = "delivery.timeout.ms";
    private static final String LINGER = "linger.ms";
    private static final String FETCH_WAIT = "fetch.max.wait.ms";

    /// The time that a response has after the longest wait that its request allows.
    private static final int RESPONSE_MARGIN_MS = 100;

    private ClientSettings() {}

    /// Puts the settings of a file over the defaults. A call must have time for at least one request.
    static void override(Map<String, Object> settings, Map<String, String> file) {
        settings.putAll(file);
        long requestMs = number(settings, REQUEST_TIMEOUT);
        if (file.containsKey(FETCH_WAIT) && !file.containsKey(REQUEST_TIMEOUT))
            requestMs = Math.max(requestMs, number(settings, FETCH_WAIT) + RESPONSE_MARGIN_MS);
        long callMs = number(settings, API_TIMEOUT);
        if (!file.containsKey(API_TIMEOUT)) callMs = Math.max(callMs, requestMs);
        putMillis(settings, API_TIMEOUT, callMs);
        putMillis(settings, REQUEST_TIMEOUT, Math.min(requestMs, callMs));
    }

    /// Completes the settings of a producer without transactions. Returns its delivery timeout.
    ///
    /// @param timeout applies where the settings have none
    public static Duration fitToProducer(Map<String, Object> settings, Duration timeout) {
        // with the id of an application, the command would fence that application
        settings.remove("transactional.id");
        settings.remove("transaction.two.phase.commit.enable");
        settings.putIfAbsent("max.block.ms", timeout.toMillis());
        settings.putIfAbsent(LINGER, 5);
        long lingerMs = number(settings, LINGER);
        long requestMs = number(settings, REQUEST_TIMEOUT);
        if (!settings.containsKey(DELIVERY_TIMEOUT))
            putMillis(
                    settings,
                    DELIVERY_TIMEOUT,
                    Math.max(timeout.toMillis(), lingerMs + requestMs + RESPONSE_MARGIN_MS));
        long deliveryMs = number(settings, DELIVERY_TIMEOUT);
        if (deliveryMs > lingerMs) putMillis(settings, REQUEST_TIMEOUT, Math.min(requestMs, deliveryMs - lingerMs));
        return Duration.ofMillis(deliveryMs);
    }

    /// Leaves the settings of a consumer that is in no group until the command names a group.
    public static void fitToConsumer(Map<String, Object> settings) {
        settings.remove("group.id");
        settings.keySet().removeIf(name -> name.startsWith("share."));
    }

    /// The value of a setting, in which references such as `${env:BROKERS}` are replaced.
    static String resolve(Map<String, ?> settings, String name) {
        var text = String.valueOf(settings.get(name));
        if (!text.contains("${")) return text;
        return String.valueOf(
                new AbstractConfig(new ConfigDef(), settings, false).originals().get(name));
    }

    private static long number(Map<String, Object> settings, String name) {
        return (Long) ConfigDef.parseType(name, resolve(settings, name), ConfigDef.Type.LONG);
    }

    private static void putMillis(Map<String, Object> settings, String name, long millis) {
        settings.put(name, Math.clamp(millis, Integer.MIN_VALUE, Integer.MAX_VALUE));
    }
}
