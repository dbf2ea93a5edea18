package io.millrace.acceptance.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/// Parses command line arguments of the form `name=value`.
final class Args {

    private static final String CLIENT_PREFIX = "client.";

    private final Map<String, String> values = new HashMap<>();

    Args(String[] args) {
        for (var arg : args) {
            int at = arg.indexOf('=');
            if (at < 0) throw new IllegalArgumentException("argument is not name=value: " + arg);
            values.put(arg.substring(0, at), arg.substring(at + 1));
        }
    }

    String text(String name) {
        var value = values.get(name);
        if (value == null) throw new IllegalArgumentException("missing argument " + name + "=...");
        return value;
    }

    String text(String name, String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    int number(String name, int defaultValue) {
        var value = values.get(name);
        return value == null ? defaultValue : Integer.parseInt(value);
    }

    /// The settings of the Kafka client: `bootstrap.servers`, and every argument with the prefix `client.`.
    Properties clientSettings() {
        var properties = new Properties();
        properties.put("bootstrap.servers", text("bootstrap"));
        values.forEach((name, value) -> {
            if (name.startsWith(CLIENT_PREFIX)) properties.put(name.substring(CLIENT_PREFIX.length()), value);
        });
        return properties;
    }
}
