package io.millrace.sim.workload;

import java.util.Map;
import java.util.TreeMap;

/// Knows which config values a topic may have, according to the acknowledged and pending changes.
final class TopicConfigModel {

    /// Stands for the cluster's default value.
    private static final String DEFAULT = "";

    private final Map<String, Register<String>> registers = new TreeMap<>();

    /// @param initial the configs with which the topic was created
    TopicConfigModel(Map<String, String> initial) {
        initial.forEach((name, value) -> registers.put(name, new Register<>(value)));
    }

    /// The changes of one config.
    Register<String> register(String name) {
        return registers.computeIfAbsent(name, _ -> new Register<>(DEFAULT));
    }

    /// Whether `value` is a valid result of a read that was sent at `requestNs` and answered at `responseNs`.
    boolean isValidRead(String name, String value, long requestNs, long responseNs) {
        var register = registers.get(name);
        return register == null
                || register.isValidRead(value, requestNs, responseNs)
                || register.isValidRead(DEFAULT, requestNs, responseNs);
    }
}
