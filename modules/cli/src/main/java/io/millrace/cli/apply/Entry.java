package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.config.SpellingSuggestion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// A mapping in the file. Its values are read as they are written, so `no`, `1.10` and `007` stay text. Errors name
/// the line.
final class Entry {

    /// More than a topic has settings. With aliases, a short file could otherwise stand for a huge tree.
    private static final int MAX_VALUES = 200;

    /// The field that repeats the fields of an exported entry whose values nobody has chosen.
    static final String DEFAULTS = "defaults";

    private final Path file;
    private final Node node;
    private final Map<String, NodeTuple> fields = new LinkedHashMap<>();
    private final Map<String, String> unchosen = new TreeMap<>();

    Entry(Path file, Node node) throws CommandException {
        this.file = file;
        this.node = node;
        if (!(node instanceof MappingNode mapping)) throw invalid("fields are expected here, as in `name: orders`");
        if (mapping.getValue().size() > MAX_VALUES)
            throw invalid("there are more than %d fields".formatted(MAX_VALUES));
        for (var field : mapping.getValue()) {
            var name = scalar(field.getKeyNode(), "a name");
            if (fields.put(name, field) != null) throw invalid(field.getKeyNode(), name + " is given twice");
        }
    }

    /// Refuses other fields. Fields that begin with `x-` are for anchors and notes.
    void allow(List<String> names) throws CommandException {
        for (var name : fields.keySet()) {
            if (names.contains(name) || name.startsWith("x-")) continue;
            var advice = SpellingSuggestion.suggestWord(name, names)
                    .map(near -> "did you mean " + near + "?")
                    .orElse("the fields are " + String.join(", ", names));
            throw invalid(name, "there is no field %s here; %s".formatted(name, advice));
        }
    }

    /// Removes the field [#DEFAULTS], and the fields that still have the value that it names.
    void removeDefaults() throws CommandException {
        for (var exported : settings(DEFAULTS).entrySet())
            if (exported.getValue().equals(text(exported.getKey())))
                unchosen.put(exported.getKey(), exported.getValue());
        fields.keySet().removeAll(unchosen.keySet());
        fields.remove(DEFAULTS);
    }

    /// The fields that [#removeDefaults] has removed, with their values.
    Map<String, String> unchosen() {
        return unchosen;
    }

    boolean has(String field) {
        return fields.containsKey(field);
    }

    String required(String field) throws CommandException {
        var text = text(field);
        if (text == null || text.isEmpty()) throw invalid(field + " is missing");
        return text;
    }

    @Nullable
    String text(String field) throws CommandException {
        return has(field) ? scalar(value(field), field) : null;
    }

    /// @param parser throws an `IllegalArgumentException` that says what is wrong
    <T> @Nullable T parsed(String field, Function<String, T> parser) throws CommandException {
        var text = text(field);
        try {
            return text == null ? null : parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalid(field, field + ": " + e.getMessage());
        }
    }

    @Nullable
    Integer count(String field, int max) throws CommandException {
        return parsed(field, text -> {
            int count = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
            if (count < 1 || count > max)
                throw new IllegalArgumentException("'%s' is not a number from 1 to %d".formatted(text, max));
            return count;
        });
    }

    @Nullable
    Boolean flag(String field) throws CommandException {
        var text = oneOf(field, List.of("true", "false"));
        return text == null ? null : Boolean.valueOf(text);
    }

    /// @param words in lower case; the file may have any case
    @Nullable
    String oneOf(String field, List<String> words) throws CommandException {
        var text = parsed(field, word -> word.toLowerCase(Locale.ROOT));
        if (text == null || words.contains(text)) return text;
        throw invalid(field, "%s is %s, not '%s'".formatted(field, String.join(" or ", words), text));
    }

    /// A list of values, or a single value.
    List<String> texts(String field) throws CommandException {
        if (!has(field)) return List.of();
        if (!(value(field) instanceof SequenceNode list)) return List.of(scalar(value(field), field));
        if (list.getValue().size() > MAX_VALUES)
            throw invalid(field, "there are more than %d values".formatted(MAX_VALUES));
        var texts = new ArrayList<String>();
        for (var item : list.getValue()) texts.add(scalar(item, field));
        return texts;
    }

    /// The values of a list are joined with commas.
    SortedMap<String, String> settings(String field) throws CommandException {
        var settings = new TreeMap<String, String>();
        if (!has(field)) return settings;
        var mapping = new Entry(file, value(field));
        for (var name : mapping.fields.keySet()) settings.put(name, String.join(",", mapping.texts(name)));
        return settings;
    }

    /// A field without a value is no empty list: the file may have been cut short.
    List<Entry> entries(String field) throws CommandException {
        if (!has(field)) return List.of();
        if (!(value(field) instanceof SequenceNode list))
            throw invalid(
                    field, "%s is a list whose entries begin with `- `; for none, write `%1$s: []`".formatted(field));
        var entries = new ArrayList<Entry>();
        for (var item : list.getValue()) entries.add(new Entry(file, item));
        return entries;
    }

    /// The text of the file that a field names, relative to this file.
    String fileText(String field) throws CommandException {
        try (var in = Files.newInputStream(file.resolveSibling(required(field)))) {
            return ClusterFile.text(in);
        } catch (NoSuchFileException e) {
            throw invalid(field, "no such file: " + e.getFile());
        } catch (IOException | InvalidPathException e) {
            throw invalid(field, "cannot read %s: %s".formatted(required(field), ErrorExplanation.messageOf(e)));
        }
    }

    Path file() {
        return file;
    }

    String place() {
        return ClusterFile.place(file, node.getStartMark());
    }

    CommandException invalid(String problem) {
        return invalid(node, problem);
    }

    CommandException invalid(String field, String problem) {
        return invalid(Objects.requireNonNull(fields.get(field)).getKeyNode(), problem);
    }

    private CommandException invalid(Node at, String problem) {
        return CommandException.usage(ClusterFile.place(file, at.getStartMark()) + ": " + problem);
    }

    private Node value(String field) {
        return Objects.requireNonNull(fields.get(field)).getValueNode();
    }

    private String scalar(Node value, String field) throws CommandException {
        if (!(value instanceof ScalarNode scalar))
            throw invalid(value, field + " must be a single value; put text with brackets in quotes");
        if (scalar.getTag().equals(Tag.NULL))
            throw invalid(value, field + " has no value; leave it out, or put the value in quotes");
        return scalar.getValue();
    }
}
