package io.millrace.cli.command;

import static java.util.Map.entry;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// Suggests the equivalent of commands and flags that Kafka's own tools or rpk have, and `millrace` has not.
///
/// Flags of Kafka's tools with exactly the same meaning are accepted, hidden from the help (`--bootstrap-server`),
/// and are not listed here.
final class KafkaToolHints {

    /// Hints by flag, or by command and flag if they depend on the command.
    private static final Map<String, String> HINTS = Map.ofEntries(
            entry("--broker-list", "use --bootstrap."),
            entry("--consumer.config", "use --command-config."),
            entry("--producer.config", "use --command-config."),
            entry("--consumer-property", "put it in a properties file: --command-config FILE."),
            entry("--producer-property", "put it in a properties file: --command-config FILE."),
            entry("--compression-codec", "use --compression."),
            entry("--request-required-acks", "use --acks."),
            entry("produce --property", "use --key-separator, --header or --format."),
            entry("produce --reader-property", "use --key-separator, --header or --format."),
            entry("consume --property", "use --keys, --headers, --timestamps or --format."),
            entry("consume --formatter-property", "use --keys, --headers, --timestamps or --format."),
            entry("consume --formatter", "use --format."),
            entry("consume --offset", "use --from, with an offset or a time."),
            entry("consume --isolation-level", "use --isolation."),
            entry("consume --timeout-ms", "it stops at the end of the topic, unless --follow is given."),
            entry("config --describe", "use: config list, or config get KEY."),
            entry("config --alter", "use: config set KEY=VALUE, or config unset KEY."),
            entry("--delete-config", "use --unset KEY, or: config unset KEY."),
            entry("--add-config", "use: config set KEY=VALUE."),
            entry("--entity-type", "use --topic NAME, --broker ID or --group NAME."),
            entry("--entity-name", "use --topic NAME, --broker ID or --group NAME."),
            entry("--to-earliest", "use --to earliest."),
            entry("--to-latest", "use --to latest."),
            entry("--to-offset", "use --to OFFSET."),
            entry("--to-datetime", "use --to TIME, such as 2026-11-21T08:00:00Z."),
            entry("--by-duration", "use --to -DURATION, such as --to -1h."),
            entry("--shift-by", "use --shift."),
            entry("--to-current", "save the output of group describe --json, and restore it with --from-file."),
            entry("--export", "use --json."),
            entry("--members", "this is always shown."),
            entry("--offsets", "this is always shown."),
            entry("--transactional-id", "pass ID without a flag."),
            entry("--transactionalId", "pass ID without a flag."),
            entry("--transactional-id-pattern", "use --id."),
            entry("--duration-filter", "use --longer-than, such as --longer-than 1m."),
            entry("--start-offset", "not needed: the offset is found automatically."),
            entry("--max-transaction-timeout", "not needed."),
            entry("group lag", "use describe."),
            entry("group seek", "use reset-offsets."),
            entry("topic produce", "use produce TOPIC, without the word topic."),
            entry("topic consume", "use consume TOPIC, without the word topic."),
            entry("topic add-partitions", "use alter NAME --partitions N."),
            entry("topic alter-config", "use alter NAME --config KEY=VALUE."),
            entry("topic trim-prefix", "use delete-records."),
            entry("cluster health", "use status, without the word cluster."),
            entry("cluster status", "use status, without the word cluster."),
            entry("--topic-config", "use --config KEY=VALUE."),
            entry("create --retention", "use --config retention.ms=TIME, such as 7d; for a queue, --ttl."),
            entry("--brokers", "use --bootstrap."),
            entry("txn find-hanging", "use hanging."),
            entry("txn describe-producers", "use producers."),
            entry("txn forceTerminateTransaction", "use fence."),
            entry("balance --dry-run", "this is the default, without --now."),
            entry("--all-topics", "this is the default, when no topic is named."),
            entry("--files", "pass FILE without a flag."),
            entry("--print-data-log", "use --records."),
            entry("--deep-iteration", "use --records."));

    private KafkaToolHints() {}

    /// The hint for `word`, which `command` does not have; empty if those tools do not have it either.
    static Optional<String> hintFor(CommandSpec command, String word) {
        var hint = Optional.ofNullable(HINTS.get(command.name() + " " + word));
        if (!word.startsWith("--")) return hint;
        return hint.or(() -> Optional.ofNullable(HINTS.get(word)))
                .or(() -> asCommand(command, word.substring(2)))
                .or(() -> asArgument(command, word.substring(2)));
    }

    /// The flag is a command in `millrace`, below this command or one of its parents: `topic --list`,
    /// `group reset-offsets --describe`.
    private static Optional<String> asCommand(CommandSpec command, String name) {
        for (var ancestor = command; ancestor != null && ancestor.parent() != null; ancestor = ancestor.parent()) {
            if (ancestor.subcommands().containsKey(name)) {
                return Optional.of("that is a command: " + ancestor.name() + " " + name + ".");
            }
        }
        return Optional.empty();
    }

    /// The value of the flag is a positional argument in `millrace`: `consume --topic orders`,
    /// `group describe --group billing`.
    private static Optional<String> asArgument(CommandSpec command, String name) {
        var parent = command.parent() == null ? "" : command.parent().name();
        return command.positionalParameters().stream()
                .map(argument -> argument.paramLabel())
                .filter(label ->
                        label.equals(name.toUpperCase(Locale.ROOT)) || (label.equals("NAME") && parent.equals(name)))
                .findFirst()
                .map(label -> "pass " + label + " without a flag.");
    }
}
