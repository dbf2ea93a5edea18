package io.millrace.registry.protobuf;

import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import io.millrace.registry.protobuf.ProtoField.Label;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The messages and enums of a file and of all that it imports, with the types of all fields resolved.
///
/// It demands only what records need. Stored schemas may break any other rule of [ProtoCompiler], so protobuf-java
/// cannot link them.
final class ProtoTypes {

    /// The highest number of a field.
    static final int MAX_NUMBER = (1 << 29) - 1;

    /// A message that is declared, and whose fields are not resolved yet.
    private record Declaration(MessageElement element, String packageName, boolean isProto3) {}

    private final Map<String, Declaration> declarations = new LinkedHashMap<>();
    private final Map<String, ProtoMessage> messages = new HashMap<>();
    private final Map<String, ProtoEnum> enums = new HashMap<>();
    private final List<String> ownMessages = new ArrayList<>();

    /// All messages of the file itself, also those that describe maps.
    private final List<String> declared = new ArrayList<>();

    private final BitSet nameLengths = new BitSet();

    private ProtoTypes() {}

    /// @throws IllegalArgumentException if a type is missing, or numbers or names are used twice
    static ProtoTypes link(ProtoFileElement file, Collection<ProtoFileElement> imported) {
        var types = new ProtoTypes();
        types.declare(file);
        types.declarations.forEach((name, declaration) -> {
            if (!isMapEntry(declaration.element)) types.ownMessages.add(name);
        });
        types.declared.addAll(types.declarations.keySet());
        imported.forEach(types::declare);
        types.declarations.forEach(types::resolve);
        return types;
    }

    /// The message with this complete name, which must exist.
    ProtoMessage message(String name) {
        return Objects.requireNonNull(messages.get(name), name);
    }

    /// The enum with this complete name, which must exist.
    ProtoEnum enumeration(String name) {
        return Objects.requireNonNull(enums.get(name), name);
    }

    /// The names of all messages of the file itself, without those that only describe maps.
    List<String> ownMessages() {
        return Collections.unmodifiableList(ownMessages);
    }

    /// Only the types that records can have. Imports for options bring many others, which would take memory.
    ProtoTypes usedByRecords() {
        var used = new ProtoTypes();
        used.ownMessages.addAll(ownMessages);
        var pending = new ArrayDeque<FieldType>();
        for (var name : declared) pending.add(new MessageType(name));
        for (var type = pending.poll(); type != null; type = pending.poll()) {
            switch (type) {
                case ScalarType _ -> {}
                case EnumType(var name) -> used.enums.put(name, enumeration(name));
                case MapType map -> pending.add(map.value());
                case GroupType(var name) -> pending.add(new MessageType(name));
                case MessageType(var name) -> {
                    if (used.messages.put(name, message(name)) == null)
                        for (var field : message(name).fields().values()) pending.add(field.type());
                }
            }
        }
        return used;
    }

    private void declare(ProtoFileElement file) {
        String packageName = file.getPackageName() == null ? "" : file.getPackageName();
        for (var type : file.getTypes()) declare(type, packageName, packageName, file.getSyntax() == Syntax.PROTO_3);
    }

    private void declare(TypeElement type, String scope, String packageName, boolean isProto3) {
        String name = ProtoNames.join(scope, type.getName());
        nameLengths.set(name.length());
        if (declarations.containsKey(name) || enums.containsKey(name)) {
            throw new IllegalArgumentException("there are two types with the name " + name);
        }
        if (type instanceof MessageElement message) {
            declarations.put(name, new Declaration(message, packageName, isProto3));
            for (var nested : message.getNestedTypes()) declare(nested, name, packageName, isProto3);
        } else if (type instanceof EnumElement element) {
            var values = new LinkedHashMap<Integer, String>();
            for (var constant : element.getConstants()) values.putIfAbsent(constant.getTag(), constant.getName());
            enums.put(name, new ProtoEnum(name, values));
        }
    }

    private void resolve(String name, Declaration declaration) {
        var message = declaration.element;
        var fields = new ArrayList<ProtoField>();
        for (var field : message.getFields()) fields.add(resolve(field, name, "", declaration.isProto3));
        for (var oneof : message.getOneOfs()) {
            for (var field : oneof.getFields()) fields.add(resolve(field, name, oneof.getName(), declaration.isProto3));
        }
        for (var group : message.getGroups()) {
            // The fields of a group are a message that has the name of the group.
            String type = name + "." + group.getName();
            var members = group.getFields().stream()
                    .map(field -> resolve(field, name, "", false))
                    .toList();
            messages.put(type, new ProtoMessage(type, declaration.packageName, byNumber(type, members)));
            fields.add(new ProtoField(
                    group.getName(),
                    ProtoNames.camelCase(group.getName()),
                    group.getTag(),
                    label(group.getLabel()),
                    new GroupType(type),
                    "",
                    true));
        }
        messages.put(name, new ProtoMessage(name, declaration.packageName, byNumber(name, fields)));
    }

    private static SequencedMap<Integer, ProtoField> byNumber(String message, List<ProtoField> fields) {
        var byNumber = new LinkedHashMap<Integer, ProtoField>();
        var names = new HashMap<String, ProtoField>();
        for (var field : fields) {
            if (field.number() < 1 || field.number() > MAX_NUMBER) {
                throw new IllegalArgumentException(
                        "the field " + message + "." + field.name() + " has the number " + field.number());
            }
            if (byNumber.put(field.number(), field) != null || names.put(field.name(), field) != null) {
                throw new IllegalArgumentException("the name or number of the field " + message + "." + field.name()
                        + " = " + field.number() + " is used twice");
            }
        }
        return byNumber;
    }

    private ProtoField resolve(FieldElement field, String message, String oneof, boolean isProto3) {
        var type = type(field.getType(), message);
        var label = label(field.getLabel());
        if (type instanceof MessageType(var name) && label == Label.REPEATED) {
            var declaration = declarations.get(name);
            if (declaration != null && isMapEntry(declaration.element)) {
                type = mapType(declaration.element, name);
                label = Label.SINGLE;
            }
        }
        boolean isAlwaysPresent = isProto3
                && field.getLabel() != Field.Label.OPTIONAL
                && oneof.isEmpty()
                && !(type instanceof MessageType);
        var jsonName = field.getJsonName() == null
                ? ProtoNames.camelCase(field.getName())
                : ProtoText.bytesOf(field.getJsonName()).toStringUtf8();
        return new ProtoField(field.getName(), jsonName, field.getTag(), label, type, oneof, !isAlwaysPresent);
    }

    /// Descriptors have a message with `key` and `value` for each map.
    static boolean isMapEntry(MessageElement message) {
        return message.getOptions().stream().anyMatch(option -> option.getName().equals("map_entry"));
    }

    private MapType mapType(MessageElement entry, String name) {
        var fields = entry.getFields();
        if (fields.size() != 2) throw new IllegalArgumentException(name + " does not describe the entries of a map");
        return mapType(fields.get(0).getType(), fields.get(1).getType(), name);
    }

    private MapType mapType(String key, String value, String scope) {
        var scalar = Scalar.of(key);
        if (scalar == null || scalar == Scalar.FLOAT || scalar == Scalar.DOUBLE || scalar == Scalar.BYTES) {
            throw new IllegalArgumentException("the type " + key + " cannot be the key of a map");
        }
        return new MapType(scalar, type(value, scope));
    }

    private static Label label(Field.@Nullable Label label) {
        if (label == Field.Label.REPEATED) return Label.REPEATED;
        return label == Field.Label.REQUIRED ? Label.REQUIRED : Label.SINGLE;
    }

    /// The type that `name` means in the message `scope`: the innermost one with this name.
    FieldType type(String name, String scope) {
        var scalar = Scalar.of(name);
        if (scalar != null) return new ScalarType(scalar);
        if (name.startsWith("map<")) {
            int comma = name.indexOf(',');
            var valueType = name.substring(comma + 1, name.length() - 1).strip();
            return mapType(name.substring(4, comma).strip(), valueType, scope);
        }
        return existing(ProtoNames.resolve(name, scope, nameLengths::get, this::exists), name);
    }

    private boolean exists(String name) {
        return declarations.containsKey(name) || enums.containsKey(name);
    }

    private FieldType existing(String name, String written) {
        if (declarations.containsKey(name)) return new MessageType(name);
        if (enums.containsKey(name)) return new EnumType(name);
        throw new IllegalArgumentException(
                "the type " + written + " is not defined; import the file that defines it, and add a reference to it");
    }
}
