package io.millrace.model.link;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// What a bridge connects. A link stores it as [LinkSpec#bridge], under the names of the command line's options.
///
/// @param remote      the exchange or queue in RabbitMQ
/// @param local       the topic, view or queue in this cluster
/// @param bindingKeys of the shadow queue; empty in other modes
/// @param shadowLimit how many messages the shadow queue keeps
public record BridgeSpec(Mode mode, String remote, String local, List<String> bindingKeys, int shadowLimit) {

    public static final String LOCAL = "local";
    public static final String SHADOW_LIMIT = "shadow-limit";

    /// Its value has one key on each line.
    public static final String BINDING_KEY = "binding-key";

    private static final int DEFAULT_SHADOW_LIMIT = 1_000_000;
    private static final int MAX_NAME_BYTES = 255;

    public enum Mode {
        /// Copies the messages of an exchange to a topic.
        SHADOW,
        /// Moves the messages of a queue in RabbitMQ to this cluster.
        DRAIN,
        /// Copies the records of a topic to an exchange.
        PUBLISH,
        /// Moves the jobs of a queue in this cluster to a queue in RabbitMQ.
        FEED;

        /// The name of the option that chooses this mode.
        public String option() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Whether messages go from RabbitMQ to this cluster.
        public boolean isInbound() {
            return this == SHADOW || this == DRAIN;
        }

        /// Whether the bridge connects an exchange, and not a queue.
        public boolean hasExchange() {
            return this == SHADOW || this == PUBLISH;
        }
    }

    public BridgeSpec {
        bindingKeys = List.copyOf(bindingKeys);
        if (remote.isEmpty())
            throw new IllegalArgumentException(
                    "--%s needs a name; for the default exchange, use --drain or --feed with a queue"
                            .formatted(mode.option()));
        if (isTooLong(remote) || bindingKeys.stream().anyMatch(BridgeSpec::isTooLong))
            throw new IllegalArgumentException("names and binding keys have at most " + MAX_NAME_BYTES + " bytes");
        // AMQP does not tell the type of an exchange, and a direct exchange routes nothing to a default of `#`
        if (mode == Mode.SHADOW && bindingKeys.isEmpty())
            throw new IllegalArgumentException(
                    "--shadow needs --binding-key: each routing key of a direct exchange, or '#' for all messages of any other exchange");
    }

    /// Reads the options of a link.
    ///
    /// @throws IllegalArgumentException with a message for the operator
    public static BridgeSpec parse(Map<String, String> options) {
        var modes = Stream.of(Mode.values())
                .filter(mode -> options.containsKey(mode.option()))
                .toList();
        if (modes.size() != 1)
            throw new IllegalArgumentException("a bridge needs exactly one of --shadow, --drain, --publish and --feed");
        var mode = modes.getFirst();
        for (var name : options.keySet()) {
            boolean isOfShadow = mode == Mode.SHADOW && (name.equals(BINDING_KEY) || name.equals(SHADOW_LIMIT));
            if (!isOfShadow && !name.equals(LOCAL) && !name.equals(mode.option()))
                throw new IllegalArgumentException("--%s cannot be used with --%s".formatted(name, mode.option()));
        }
        var remote = options.getOrDefault(mode.option(), "");
        var keys = options.get(BINDING_KEY);
        var limit = options.getOrDefault(SHADOW_LIMIT, Integer.toString(DEFAULT_SHADOW_LIMIT));
        if (!limit.matches("[1-9]\\d{0,8}"))
            throw new IllegalArgumentException("--shadow-limit is a number of messages from 1 to 999999999");
        List<String> routingKeys = keys == null ? List.of() : List.of(keys.split("\n", -1));
        return new BridgeSpec(mode, remote, options.getOrDefault(LOCAL, remote), routingKeys, Integer.parseInt(limit));
    }

    private static boolean isTooLong(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES;
    }
}
