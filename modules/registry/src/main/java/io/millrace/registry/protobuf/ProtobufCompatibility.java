package io.millrace.registry.protobuf;

import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import io.millrace.registry.protobuf.ProtoField.Label;
import io.millrace.registry.schema.ParsedSchema;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds what keeps a program with one version of a file from reading messages of another version.
///
/// Names of fields have no meaning in records, so that fields are compared by their numbers. Messages are compared
/// one after the other and not recursively, because a file can chain thousands of them.
final class ProtobufCompatibility {

    /// Two messages that have to be compared.
    private record Pair(String reader, String writer) {}

    private final ProtoTypes reader;
    private final ProtoTypes writer;
    private final List<String> obstacles = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final ArrayDeque<Pair> open = new ArrayDeque<>();

    private ProtobufCompatibility(ProtoTypes reader, ProtoTypes writer) {
        this.reader = reader;
        this.writer = writer;
    }

    /// Empty if the messages of `writer` can be read.
    static List<String> obstacles(ProtoTypes reader, ProtoTypes writer) {
        var check = new ProtobufCompatibility(reader, writer);
        var known = new HashSet<>(reader.ownMessages());
        for (var name : writer.ownMessages()) {
            if (known.contains(name)) check.compareLater(name, name);
            else check.obstacles.add("the message " + name + " is missing");
        }
        // Messages that differ in their names would be compared each with each.
        while (!check.open.isEmpty() && check.obstacles.size() < ParsedSchema.MAX_OBSTACLES) {
            var pair = check.open.removeFirst();
            check.compare(reader.message(pair.reader), check.writer.message(pair.writer));
        }
        return check.obstacles;
    }

    private void compareLater(String readerName, String writerName) {
        var pair = new Pair(readerName, writerName);
        if (seen.add(pair)) open.addLast(pair);
    }

    private void compare(ProtoMessage read, ProtoMessage written) {
        var numbers = new TreeSet<>(read.fields().keySet());
        numbers.addAll(written.fields().keySet());
        for (int number : numbers) {
            var field = read.fields().get(number);
            var old = written.fields().get(number);
            if (field != null && old != null) compare(field, old, read.name() + "." + field.name());
            else if (field != null && field.label() == Label.REQUIRED) {
                obstacles.add("the required field " + read.name() + "." + field.name() + " is not in the data");
            } else if (old != null && old.label() == Label.REQUIRED) {
                obstacles.add("the required field " + written.name() + "." + old.name() + " is missing");
            }
        }
        compareOneofs(read, written);
    }

    private void compare(ProtoField field, ProtoField old, String name) {
        boolean isNumber = field.type().encoding() != Scalar.Encoding.LENGTH;
        if (isNumber && field.isRepeated() != old.isRepeated()) {
            obstacles.add("the field " + name + " is " + (field.isRepeated() ? "" : "not ")
                    + "repeated, in contrast to the data");
        }
        compare(field.type(), old.type(), name);
    }

    private void compare(FieldType type, FieldType old, String name) {
        boolean isSame = switch (type) {
            case ScalarType(var scalar) -> scalar.family.equals(family(old));
            case EnumType _ -> family(old).equals(Scalar.INT32.family);
            case MessageType(var message) -> old instanceof MessageType(var other) && isSameMessage(message, other);
            case GroupType(var message) -> old instanceof GroupType(var other) && isSameMessage(message, other);
            case MapType(var key, var value) -> {
                if (!(old instanceof MapType(var oldKey, var oldValue))) yield false;
                compare(new ScalarType(key), new ScalarType(oldKey), name + " (key)");
                compare(value, oldValue, name + " (value)");
                yield true;
            }
        };
        if (!isSame) {
            obstacles.add(
                    "the field " + name + " has the type " + describe(type) + ", and the data has " + describe(old));
        }
    }

    /// Empty if it is neither a scalar nor an enum.
    private static String family(FieldType type) {
        return switch (type) {
            case ScalarType(var scalar) -> scalar.family;
            case EnumType _ -> Scalar.INT32.family;
            case MessageType _, GroupType _, MapType _ -> "";
        };
    }

    /// A message may have moved to another package. What is in it is compared, too.
    private boolean isSameMessage(String name, String old) {
        compareLater(name, old);
        return reader.message(name).localName().equals(writer.message(old).localName());
    }

    private static String describe(FieldType type) {
        return switch (type) {
            case ScalarType(var scalar) -> scalar.keyword();
            case EnumType(var name) -> "the enum " + name;
            case MessageType(var name) -> name;
            case GroupType(var name) -> "the group " + name;
            case MapType(var key, var value) -> "map<" + key.keyword() + ", " + describe(value) + ">";
        };
    }

    /// Of the fields of a `oneof`, a reader keeps only the last one in a message.
    private void compareOneofs(ProtoMessage read, ProtoMessage written) {
        var origins = new TreeMap<String, Set<String>>();
        var kept = new HashSet<String>();
        for (var old : written.fields().values()) {
            var field = read.fields().get(old.number());
            if (field == null) continue;
            if (!old.oneof().isEmpty()) kept.add(old.oneof());
            if (!field.oneof().isEmpty()) {
                origins.computeIfAbsent(field.oneof(), _ -> new HashSet<>())
                        .add(old.oneof().isEmpty() ? "field " + old.number() : old.oneof());
            }
        }
        origins.forEach((oneof, groups) -> {
            if (groups.size() > 1) {
                obstacles.add(
                        "the fields of the oneof " + read.name() + "." + oneof + " could be set together in the data");
            }
        });
        for (var old : written.fields().values()) {
            if (!read.fields().containsKey(old.number()) && kept.contains(old.oneof())) {
                obstacles.add("the field " + old.name() + " of the oneof " + written.name() + "." + old.oneof()
                        + " is missing");
            }
        }
    }
}
