package io.millrace.broker.admin;

import io.millrace.model.LoggerLevels;
import io.millrace.model.LoggerLevels.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The loggers of this broker as a resource with settings: one per logger, with its level as the value (KIP-412).
/// Errors have Kafka's codes and messages.
final class BrokerLoggers {

    /// The type of the resource in Kafka's protocol.
    static final byte TYPE = 8;

    private static final byte SOURCE_BROKER_LOGGER = 6;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final List<String> OPERATIONS = List.of("SET", "DELETE", "APPEND", "SUBTRACT");

    private static final String LEVELS =
            Arrays.stream(Level.values()).map(Level::name).sorted().collect(Collectors.joining(", "));

    private static final Pattern MODULE_AND_CLASS = Pattern.compile("(io\\.millrace\\.[a-z]++)[a-z.]*(\\.[A-Z]\\w*)");

    /// Why a request for the loggers is refused.
    record Refusal(Errors code, String message) {}

    private final LoggerLevels levels;
    private final int nodeId;

    BrokerLoggers(LoggerLevels levels, int nodeId) {
        this.levels = levels;
        this.nodeId = nodeId;
    }

    /// Why this broker does not have the loggers of a resource with this name; null if it has them.
    @Nullable
    Refusal validateName(String name) {
        if (name.isEmpty()) return invalid("Broker id must not be empty");
        if (name.equals(Integer.toString(nodeId))) return null;
        return invalid("Unexpected broker id, expected %d but received %s".formatted(nodeId, name));
    }

    /// The levels of all loggers, or of those that the request names.
    List<DescribeConfigsResourceResult> describe(DescribeConfigsResource resource) {
        var names = resource.configurationKeys();
        return levels.all().entrySet().stream()
                .filter(logger -> names == null || names.isEmpty() || names.contains(logger.getKey()))
                .map(logger -> new DescribeConfigsResourceResult()
                        .setName(logger.getKey())
                        .setValue(logger.getValue().name())
                        .setConfigSource(SOURCE_BROKER_LOGGER)
                        .setReadOnly(false)
                        .setIsSensitive(false)
                        .setSynonyms(List.of()))
                .toList();
    }

    /// Changes the levels: either all that the request has or, if one is not valid, none.
    ///
    /// @return why nothing was changed; empty if it was
    Optional<Refusal> alter(AlterConfigsResource resource, boolean validateOnly) {
        var refusal = validateName(resource.resourceName());
        if (refusal != null) return Optional.of(refusal);
        var existing = new TreeSet<>(levels.all().keySet());
        for (var change : resource.configs()) {
            refusal = validate(change, existing.contains(currentName(change.name(), existing)));
            if (refusal != null) return Optional.of(refusal);
        }
        if (validateOnly) return Optional.empty();
        for (var change : resource.configs()) {
            var name = currentName(change.name(), existing);
            if (change.configOperation() == DELETE) levels.reset(name);
            else levels.set(name, Level.valueOf(change.value()));
        }
        return Optional.empty();
    }

    /// A logger has the name of its class, and classes move between the packages of their module. So that scripts
    /// go on working, an unknown name stands for the logger of the same class and module, if there is exactly one.
    private static String currentName(String name, Set<String> existing) {
        var parts = MODULE_AND_CLASS.matcher(name);
        if (existing.contains(name) || !parts.matches()) return name;
        var moved = existing.stream()
                .filter(other -> other.startsWith(parts.group(1) + ".") && other.endsWith(parts.group(2)))
                .toList();
        return moved.size() == 1 ? moved.getFirst() : name;
    }

    private static @Nullable Refusal validate(AlterableConfig change, boolean exists) {
        var name = change.name();
        int operation = change.configOperation();
        if (operation < 0 || operation >= OPERATIONS.size())
            return invalid(
                    "Unknown operation type %d is not allowed for the BROKER_LOGGER resource".formatted(operation));
        if (operation != SET && operation != DELETE)
            return invalid(OPERATIONS.get(operation) + " operation is not allowed for the BROKER_LOGGER resource");
        if (operation == SET && change.value() == null) return invalid("Null value not supported for : " + name);
        if (!exists) return new Refusal(Errors.INVALID_CONFIG, "Logger " + name + " does not exist!");
        if (operation == DELETE)
            return name.equals(LoggerLevels.ROOT)
                    ? invalid("Removing the log level of the root logger is not allowed")
                    : null;
        if (Arrays.stream(Level.values()).anyMatch(level -> level.name().equals(change.value()))) return null;
        return new Refusal(
                Errors.INVALID_CONFIG,
                "Cannot set the log level of %s to %s as it is not a supported log level. Valid log levels are %s"
                        .formatted(name, change.value(), LEVELS));
    }

    private static Refusal invalid(String message) {
        return new Refusal(Errors.INVALID_REQUEST, message);
    }
}
