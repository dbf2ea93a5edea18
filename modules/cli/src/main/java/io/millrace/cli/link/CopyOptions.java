package io.millrace.cli.link;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.OptionConverter;
import io.millrace.client.link.LinkDraft;
import io.millrace.client.offset.TopicPosition;
import io.millrace.model.link.LinkSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `link create` and `link alter` that say what a link copies.
final class CopyOptions {

    @Option(
            names = "--topics",
            paramLabel = "PATTERN...",
            arity = "1..*",
            split = ",",
            hideParamSyntax = true,
            description = "Topics of the source; * is any text, ? one character.")
    private @Nullable List<String> topics;

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN...",
            arity = "1..*",
            split = ",",
            hideParamSyntax = true,
            description = "Topics to leave out.")
    private @Nullable List<String> excludedTopics;

    @Option(
            names = "--groups",
            paramLabel = "PATTERN...",
            arity = "1..*",
            split = ",",
            hideParamSyntax = true,
            description = "Groups whose offsets are copied. Default: all.")
    private @Nullable List<String> groups;

    @Option(
            names = "--exclude-groups",
            paramLabel = "PATTERN...",
            arity = "1..*",
            split = ",",
            hideParamSyntax = true,
            description = "Groups to leave out.")
    private @Nullable List<String> excludedGroups;

    @Option(names = "--schemas", negatable = true, description = "Copy the schemas with their ids. Default: yes.")
    private @Nullable Boolean copiesSchemas;

    @Option(names = "--acls", negatable = true, description = "Copy the ACLs. Default: no.")
    private @Nullable Boolean copiesAcls;

    @Option(
            names = "--start",
            paramLabel = "TIME",
            converter = StartConverter.class,
            description = "Where existing topics begin: earliest (default), latest, -7d, 2026-11-21T08:00Z.")
    private @Nullable Long startMs;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            converter = RateConverter.class,
            description = "Bytes per second for the whole link, such as 50MB. Default: unlimited.")
    private @Nullable Long bytesPerSecond;

    @Mixin
    private final BridgeOptions bridge = new BridgeOptions();

    void addTo(LinkDraft draft) {
        draft.topics = topics;
        draft.excludedTopics = excludedTopics;
        draft.groups = groups;
        draft.excludedGroups = excludedGroups;
        draft.copiesSchemas = copiesSchemas;
        draft.copiesAcls = copiesAcls;
        draft.startMs = startMs;
        draft.bytesPerSecond = bytesPerSecond;
        draft.bridge.putAll(bridge.values());
    }

    private static long parseStart(String text) {
        long nowMs = System.currentTimeMillis();
        return switch (TopicPosition.parse(text, nowMs).orElse(null)) {
            case TopicPosition.Earliest() -> LinkSpec.FROM_BEGINNING;
            case TopicPosition.Latest() -> nowMs;
            case TopicPosition.Since(long timeMs) -> Math.max(0, timeMs);
            case null, default ->
                throw new IllegalArgumentException(
                        "'%s' is not a time such as earliest, latest, -7d or 2026-11-21T08:00Z".formatted(text));
        };
    }

    static final class StartConverter extends OptionConverter<Long> {
        StartConverter() {
            super(CopyOptions::parseStart);
        }
    }

    static final class RateConverter extends OptionConverter<Long> {
        RateConverter() {
            super(text -> text.equalsIgnoreCase("unlimited")
                    ? LinkSpec.UNLIMITED
                    : ByteSizeFormat.parse(text.replaceFirst("/s$", "")));
        }
    }
}
