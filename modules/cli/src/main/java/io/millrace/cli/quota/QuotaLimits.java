package io.millrace.cli.quota;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.client.NodeMessages;
import io.millrace.client.security.Quotas;
import io.millrace.config.SpellingSuggestion;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The arguments QUOTA=LIMIT of `quota set`.
public final class QuotaLimits {

    private static final String ACCEPTED = "users and client ids have producer_byte_rate, consumer_byte_rate, "
            + "request_percentage and controller_mutation_rate; IP addresses have connection_creation_rate; topics with "
            + "a common prefix have disk_bytes";

    public static final List<String> NAMES = List.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate",
            Quotas.DISK_BYTES);

    private QuotaLimits() {}

    /// The limits by name of the quota, in the order of the arguments.
    static Map<String, Double> parse(List<String> arguments) throws CommandException {
        var limits = new LinkedHashMap<String, Double>();
        for (var argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals < 1) throw invalid("'%s' is not QUOTA=LIMIT".formatted(argument));
            var name = argument.substring(0, equals);
            if (limits.put(name, parse(name, argument.substring(equals + 1))) != null)
                throw invalid(name + " is given twice");
        }
        return limits;
    }

    /// @param text a number; for bytes it may have a unit
    public static double parse(String name, String text) throws CommandException {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException _) {
            if (!NAMES.contains(name)) throw invalid(unknown(name));
            if (!name.contains("byte")) throw invalid(name + ": '" + text + "' is not a number such as 50 or 0.5");
        }
        try {
            return ByteSizeFormat.parse(text);
        } catch (IllegalArgumentException e) {
            throw invalid(name + ": " + e.getMessage());
        }
    }

    private static CommandException invalid(String problem) {
        return CommandException.usage(problem, "for example: producer_byte_rate=1MB   (" + ACCEPTED + ")");
    }

    /// Adds the quotas that there are to a refusal of the cluster.
    ///
    /// @param names the quotas that were to be set
    static CommandException explain(Exception refusal, Collection<String> names) {
        var message = ErrorExplanation.messageOf(refusal);
        var problem = names.stream()
                .filter(name -> !NAMES.contains(name) && NodeMessages.isAboutQuota(message, name))
                .findFirst()
                .map(QuotaLimits::unknown)
                .orElse(message);
        return CommandException.failed(problem, ACCEPTED, refusal);
    }

    private static String unknown(String name) {
        var firstWord = name.replaceFirst("_.*", "_");
        return "there is no quota " + name
                + SpellingSuggestion.suggestWord(name, NAMES)
                        .or(() -> NAMES.stream()
                                .filter(known -> known.startsWith(firstWord))
                                .findFirst())
                        .map(near -> "; did you mean " + near + "?")
                        .orElse("");
    }
}
