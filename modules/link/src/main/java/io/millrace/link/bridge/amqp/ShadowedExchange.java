package io.millrace.link.bridge.amqp;

import io.millrace.model.link.BridgeSpec;
import io.millrace.model.link.Trouble;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds out whether one more binding of an exchange takes messages away from other queues. One thread uses it.
///
/// AMQP has no question for the type of an exchange. But RabbitMQ refuses a declaration that differs from the
/// exchange, and names the first difference.
public final class ShadowedExchange {

    private static final Set<String> COPYING_TYPES = Set.of("direct", "fanout", "topic", "headers", "x-recent-history");
    private static final Set<String> DIVIDING_TYPES =
            Set.of("x-consistent-hash", "x-random", "x-local-random", "x-modulus-hash");
    private static final String ALTERNATE = "alternate-exchange";

    /// Is not valid, so a declaration with it cannot create an exchange of a guessed type.
    private static final Map<String, Object> INVALID_ARGUMENTS = Map.of(ALTERNATE, 0);

    private static final Pattern DIFFERENCE =
            Pattern.compile("inequivalent arg '(?<field>[\\w-]+)'(?:.* but current is '+(?<current>[^']+)')?");

    /// One for the type, each of three flags, and the arguments. After these, the type counts as unknown.
    private static final int MAX_DECLARATIONS = 5;

    /// Why a shadow is not known to be safe.
    public record Hazard(Trouble trouble, Harm harm) {}

    public enum Harm {
        /// The user may not ask for the type. A new shadow needs the operator's consent.
        UNCHECKED,
        /// A new shadow is refused.
        POSSIBLE,
        /// An existing shadow is unbound too.
        CERTAIN
    }

    private final AmqpTopology topology;
    private final String name;
    private final List<String> bindingKeys;

    // What RabbitMQ has told so far, or a guess.
    private String type = "topic";
    private final Set<String> flags = new HashSet<>(Set.of("durable"));

    /// Whether the type and the flags describe the whole exchange. Declaring it so logs no error.
    private boolean isConfirmed;

    public ShadowedExchange(AmqpTopology topology, BridgeSpec spec) {
        this.topology = topology;
        this.name = spec.remote();
        this.bindingKeys = spec.bindingKeys();
    }

    /// Empty if a shadow is safe.
    ///
    /// @throws AmqpException if the exchange does not exist
    public Optional<Hazard> hazard() throws AmqpException {
        topology.requireRemote();
        // only RabbitMQ declares such names, and with the types of AMQP
        if (name.startsWith("amq.") || (isConfirmed && declare(Map.of()) == null)) return Optional.empty();
        isConfirmed = false;
        for (int i = 0; i < MAX_DECLARATIONS; i++) {
            var refusal = declare(INVALID_ARGUMENTS);
            if (refusal == null) break;
            if (refusal.isForbidden())
                return unknown(
                        "RabbitMQ tells its type only to a user who may configure it",
                        "grant that permission; or, ",
                        hasWeights() ? Harm.POSSIBLE : Harm.UNCHECKED);
            var difference = DIFFERENCE.matcher(String.valueOf(refusal.getMessage()));
            if (!difference.find()) throw refusal;
            var field = difference.group("field");
            var current = difference.group("current");
            if (field.equals(ALTERNATE)) return hazardOfAlternate(refusal);
            if (field.equals("type")) {
                if (current == null) break;
                if (!COPYING_TYPES.contains(current)) return hazardOfType(current);
                type = current;
            } else if (!flags.remove(field)) {
                flags.add(field);
            }
        }
        return unknown("RabbitMQ does not tell its type", "", Harm.POSSIBLE);
    }

    /// The binding keys of a consistent-hash exchange are numbers.
    private boolean hasWeights() {
        return bindingKeys.stream().allMatch(key -> key.matches("\\d+"));
    }

    private @Nullable AmqpException declare(Map<String, Object> arguments) throws AmqpException {
        return topology.refusalOf(channel -> channel.exchangeDeclare(
                name,
                type,
                flags.contains("durable"),
                flags.contains("auto_delete"),
                flags.contains("internal"),
                arguments));
    }

    private Optional<Hazard> hazardOfType(String other) {
        if (!DIVIDING_TYPES.contains(other)) return unknown("it has the type " + other, "", Harm.POSSIBLE);
        var trouble = new Trouble(
                "exchange %s cannot be shadowed: its type %s gives each message to one queue, so the real queues would lose what the shadow gets"
                        .formatted(name, other),
                "shadow an exchange that routes to it, or move its queues with --drain");
        return Optional.of(new Hazard(trouble, Harm.CERTAIN));
    }

    /// An alternate exchange gets only what matches no binding. A shadow's binding to a headers exchange matches
    /// every message.
    private Optional<Hazard> hazardOfAlternate(AmqpException difference) throws AmqpException {
        boolean isCutShort = String.valueOf(difference.getMessage()).endsWith("...");
        isConfirmed = difference.mentions("but current is none") || (isCutShort && declare(Map.of()) == null);
        boolean matchesAll = type.equals("headers")
                || (type.equals("topic") && bindingKeys.stream().anyMatch(key -> key.matches("[#*.]*#[#*.]*")));
        if (isConfirmed || !matchesAll) return Optional.empty();
        var trouble = new Trouble(
                "a shadow of all messages of exchange %s leaves none for its alternate exchange".formatted(name),
                type.equals("topic")
                        ? "create the link with only the binding keys of the real queues"
                        : "give a fanout exchange the bindings of the real queues, and shadow that");
        return Optional.of(new Hazard(trouble, Harm.POSSIBLE));
    }

    private Optional<Hazard> unknown(String reason, String firstRemedy, Harm harm) {
        var trouble = new Trouble(
                "a shadow of exchange %s may take messages away from its queues: %s".formatted(name, reason),
                firstRemedy
                        + "if it gives a message to every queue that matches, bind a fanout exchange millrace.%s to it, and shadow that"
                                .formatted(name));
        return Optional.of(new Hazard(trouble, harm));
    }
}
