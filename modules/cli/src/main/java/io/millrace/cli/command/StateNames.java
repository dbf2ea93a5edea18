package io.millrace.cli.command;

import io.millrace.config.SpellingSuggestion;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Formats and parses Kafka's names of states and types. Prints `preparing_rebalance`, also accepts
/// `PreparingRebalance`.
public final class StateNames {

    private StateNames() {}

    public static String format(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /// Finds the constant in `all`, ignoring case, hyphens and underscores.
    private static <E extends Enum<E>> E parse(String text, List<E> all) {
        for (var constant : all) if (normalize(constant.name()).equals(normalize(text))) return constant;
        var names = all.stream().map(StateNames::format).toList();
        var suggestion = SpellingSuggestion.suggestWord(text.toLowerCase(Locale.ROOT), names)
                .map(near -> "did you mean " + near + "?")
                .orElse("use one of: " + String.join(", ", names));
        throw new TypeConversionException("'" + text + "' is not valid; " + suggestion);
    }

    private static String normalize(String name) {
        return name.replaceAll("[_-]", "").toLowerCase(Locale.ROOT);
    }

    private static <E extends Enum<E>> List<E> allExcept(E unknown, E[] all) {
        return Arrays.stream(all).filter(constant -> constant != unknown).toList();
    }

    public static final class GroupStateConverter implements ITypeConverter<GroupState> {
        @Override
        public GroupState convert(String text) {
            return parse(text, allExcept(GroupState.UNKNOWN, GroupState.values()));
        }
    }

    public static final class GroupTypeConverter implements ITypeConverter<GroupType> {
        @Override
        public GroupType convert(String text) {
            return parse(text, allExcept(GroupType.UNKNOWN, GroupType.values()));
        }
    }

    public static final class TransactionStateConverter implements ITypeConverter<TransactionState> {
        @Override
        public TransactionState convert(String text) {
            return parse(text, allExcept(TransactionState.UNKNOWN, TransactionState.values()));
        }
    }
}
