package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Reads and writes the YAML of `apply` and `export`.
final class ClusterFile {

    private static final int MAX_BYTES = 16 << 20;

    /// The library needs stack for each level. A valid file has five levels.
    private static final int MAX_DEPTH = 20;

    /// Enough for every topic of a large cluster to share its settings.
    private static final int MAX_ALIASES = 20_000;

    /// Of a file in which each alias is replaced by what it names: 10,000 topics with 200 settings each.
    private static final long MAX_VALUES = 5_000_000;

    /// A long text counts as a further value for so many characters.
    private static final int CHARACTERS_PER_VALUE = 64;

    /// A list or mapping whose end has not been read.
    ///
    /// @param valuesBefore how many values the file has before it
    private record Open(Optional<Anchor> anchor, long valuesBefore) {}

    private ClusterFile() {}

    /// The mapping at the top of the file.
    static Entry read(Path file, InputStream in) throws IOException, CommandException {
        var text = text(in);
        try {
            return parse(file, text);
        } catch (MarkedYamlEngineException e) {
            var context =
                    e.getContextMark().map(mark -> ", %s from line %d".formatted(e.getContext(), mark.getLine() + 1));
            throw invalid(file, e.getProblemMark(), e.getProblem() + context.orElse("") + noBreakSpaceIn(text));
        } catch (ReaderException e) {
            long line = text.codePoints()
                            .takeWhile(each -> each != e.getCodePoint())
                            .filter(each -> each == '\n')
                            .count()
                    + 1;
            throw CommandException.usage(
                    "%s, line %d: YAML does not allow the character U+%04X".formatted(file, line, e.getCodePoint()));
        } catch (YamlEngineException e) {
            throw CommandException.usage(file + ": " + ErrorExplanation.messageOf(e));
        }
    }

    /// Text from a web page can have such a space, and the parser then fails at a later line.
    private static String noBreakSpaceIn(String text) {
        int index = text.indexOf('\u00a0');
        return index < 0
                ? ""
                : "; line %d has a no-break space, which is no space in YAML"
                        .formatted(text.substring(0, index + 1).lines().count());
    }

    static String text(InputStream in) throws IOException {
        var bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) throw new IOException("it is larger than 16 MiB");
        return UserText.decode(bytes);
    }

    private static Entry parse(Path file, String text) throws CommandException {
        var settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setCodePointLimit(MAX_BYTES)
                .setBufferSize(text.length() + 1)
                .setMaxAliasesForCollections(MAX_ALIASES)
                .build();
        checkSize(file, new Parse(settings).parseString(text));
        Entry top = null;
        for (var document : new Compose(settings).composeAllFromString(text)) {
            if (document.getTag().equals(Tag.NULL)) continue;
            if (top != null)
                throw invalid(
                        file,
                        document.getStartMark(),
                        "a second document begins; join the documents, or apply two files");
            top = new Entry(file, document);
        }
        if (top == null) throw CommandException.usage(file + " is empty", "to begin with what exists: millrace export");
        return top;
    }

    /// The library would merge an anchor into itself for ever, and anchors that repeat each other grow
    /// exponentially.
    private static void checkSize(Path file, Iterable<Event> events) throws CommandException {
        var open = new ArrayDeque<Open>();
        var sizes = new HashMap<Anchor, Long>();
        long values = 0;
        for (var event : events) {
            switch (event) {
                case CollectionStartEvent start -> {
                    open.push(new Open(start.getAnchor(), values++));
                    start.getAnchor().ifPresent(sizes::remove);
                }
                case CollectionEndEvent _ -> {
                    var closed = open.pop();
                    if (closed.anchor().isPresent())
                        sizes.putIfAbsent(closed.anchor().get(), values - closed.valuesBefore());
                }
                case ScalarEvent scalar -> {
                    long size = 1L + scalar.getValue().length() / CHARACTERS_PER_VALUE;
                    scalar.getAnchor().ifPresent(anchor -> sizes.put(anchor, size));
                    values += size;
                }
                case AliasEvent alias -> {
                    if (!sizes.containsKey(alias.getAlias())
                            && open.stream().anyMatch(each -> each.anchor().equals(alias.getAnchor())))
                        throw invalid(
                                file,
                                event.getStartMark(),
                                "*%s is inside of &%1$s; name another anchor".formatted(alias.getAlias()));
                    values += sizes.getOrDefault(alias.getAlias(), 0L);
                }
                default -> {}
            }
            if (open.size() > MAX_DEPTH) throw invalid(file, event.getStartMark(), "this is nested too deeply");
            if (values > MAX_VALUES)
                throw invalid(
                        file,
                        event.getStartMark(),
                        "with its aliases, the file has more than %d values; split it".formatted(MAX_VALUES));
        }
    }

    private static CommandException invalid(Path file, Optional<Mark> mark, String problem) {
        return CommandException.usage(place(file, mark) + ": " + problem);
    }

    /// As in `cluster.yaml, line 7`.
    static String place(Path file, Optional<Mark> mark) {
        return file + mark.map(found -> ", line " + (found.getLine() + 1)).orElse("");
    }

    /// @param tree of maps, lists and single values
    static String write(Object tree) {
        var settings = DumpSettings.builder()
                .setSchema(new CoreSchema())
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setDereferenceAliases(true)
                .build();
        return new Dump(settings).dumpToString(tree);
    }

    /// An entry without the fields that are null or empty.
    static Map<String, @Nullable Object> entry(@Nullable Object... namesAndValues) {
        var entry = Json.object(namesAndValues);
        entry.values().removeIf(value -> value == null || value.equals(Map.of()) || value.equals(List.of()));
        return entry;
    }

    /// An entry with all fields, in which [Entry#DEFAULTS] repeats the fields that `chosen` lacks.
    static Map<String, @Nullable Object> withDefaults(
            Map<String, @Nullable Object> chosen, Map<String, @Nullable Object> all) {
        var defaults = new LinkedHashMap<String, @Nullable Object>(all);
        defaults.keySet().removeAll(chosen.keySet());
        var entry = new LinkedHashMap<String, @Nullable Object>(all);
        entry.putAll(chosen);
        if (!defaults.isEmpty()) entry.put(Entry.DEFAULTS, defaults);
        return entry;
    }

    /// A value that needs no quotes if it is a whole number or a flag.
    static Object plain(String value) {
        if (value.equals("true") || value.equals("false")) return Boolean.valueOf(value);
        return value.matches("0|-?[1-9][0-9]{0,17}") ? Long.valueOf(value) : value;
    }
}
