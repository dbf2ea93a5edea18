package io.millrace.client.plan;

import io.millrace.client.plan.Cost.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The losses that a user has accepted. This is the one rule of the command line, the REST API and the console:
/// a change runs only if the consent [covers][#covers] its costs.
public sealed interface Consent {

    /// Covers only a change without a loss.
    static Consent none() {
        return new ToShown(Map.of());
    }

    /// `--yes`, or a `DELETE`: the user wants the change, with what it deletes as a matter of course.
    static Consent toChange() {
        return new ToChange();
    }

    /// `--allow-loss`, or `allow_loss=true`.
    static Consent toAnyLoss() {
        return new ToAnyLoss();
    }

    /// The losses among the costs that the user has not accepted.
    List<Cost> missing(Costs costs);

    /// Whether a change with these costs may run.
    default boolean covers(Costs costs) {
        return missing(costs).isEmpty();
    }

    /// This consent, after the user has seen these costs and accepted them.
    default ToShown plus(Costs shown) {
        var sizes = ToShown.sizesOf(shown);
        if (this instanceof ToShown(var earlier)) earlier.forEach((key, size) -> sizes.merge(key, size, Math::max));
        return new ToShown(sizes);
    }

    /// See [#toAnyLoss].
    record ToAnyLoss() implements Consent {

        @Override
        public List<Cost> missing(Costs costs) {
            return List.of();
        }
    }

    /// See [#toChange].
    record ToChange() implements Consent {

        @Override
        public List<Cost> missing(Costs costs) {
            return costs.losses().stream()
                    .filter(cost -> cost.kind() == Kind.UNDO || cost.kind() == Kind.UNCOPIED)
                    .toList();
        }
    }

    /// Consent to what the user has seen. Producers go on while the user reads, so a loss may double; but it may
    /// not grow from nothing, or become unknown.
    ///
    /// @param sizes of the accepted losses, by [#keyOf]
    record ToShown(Map<String, Long> sizes) implements Consent {

        private static final long UNKNOWN = Long.MAX_VALUE;
        private static final String NOTHING = "none";
        private static final Pattern SIZE = Pattern.compile("[a-z_]+(-[0-9a-f]{1,8})?\\.([0-9]{1,18}|any)");

        public ToShown {
            sizes = Map.copyOf(sizes);
        }

        @Override
        public List<Cost> missing(Costs costs) {
            var now = sizesOf(costs);
            return costs.losses().stream()
                    .filter(cost -> !isAccepted(keyOf(cost), now.getOrDefault(keyOf(cost), UNKNOWN)))
                    .toList();
        }

        private boolean isAccepted(String key, long size) {
            var shown = sizes.get(key);
            return shown != null && size - shown <= shown;
        }

        private static Map<String, Long> sizesOf(Costs costs) {
            var sizes = new HashMap<String, Long>();
            for (var loss : costs.losses())
                sizes.merge(
                        keyOf(loss),
                        loss.count() == null ? UNKNOWN : loss.count(),
                        (one, other) -> one == UNKNOWN || other == UNKNOWN ? UNKNOWN : one + other);
            return sizes;
        }

        /// The records of each topic count alone. Groups count together, since their lags come and go.
        private static String keyOf(Cost loss) {
            boolean isOfTopic = loss.kind() == Kind.RECORDS || loss.kind() == Kind.DEAD_LETTERS;
            return loss.kind().label()
                    + (isOfTopic ? "-" + Integer.toHexString(loss.subject().hashCode()) : "");
        }

        /// The consent as a word that fits into a URL, so that a client of the REST API can hand it back.
        public String toText() {
            if (sizes.isEmpty()) return NOTHING;
            return new TreeMap<>(sizes)
                    .entrySet().stream()
                            .map(size -> size.getKey() + "." + (size.getValue() == UNKNOWN ? "any" : size.getValue()))
                            .collect(Collectors.joining("~"));
        }

        /// The reverse of [#toText]; empty for any other text.
        public static Optional<ToShown> parse(String text) {
            var sizes = new HashMap<String, Long>();
            if (text.equals(NOTHING)) return Optional.of(new ToShown(sizes));
            for (var part : text.split("~", -1)) {
                if (!SIZE.matcher(part).matches()) return Optional.empty();
                var fields = part.split("\\.", -1);
                sizes.put(fields[0], fields[1].equals("any") ? UNKNOWN : Long.parseLong(fields[1]));
            }
            return Optional.of(new ToShown(sizes));
        }
    }
}
