package io.millrace.registry.protobuf;

import static io.millrace.registry.protobuf.CompilerRules.require;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.Kind;
import com.squareup.wire.schema.internal.parser.OptionElement.OptionPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Turns the options of a `.proto` file into those of a descriptor. Values are in Protobuf's text format, so
/// protobuf-java parses and checks them.
final class OptionEncoder {

    /// A value for a field, which may be inside the option: `(rules).text.min_length = 1`.
    private record Assignment(List<FieldDescriptor> path, Kind kind, Object value) {}

    private static final TextFormat.Parser PARSER = TextFormat.Parser.newBuilder()
            .setSingularOverwritePolicy(TextFormat.Parser.SingularOverwritePolicy.FORBID_SINGULAR_OVERWRITES)
            .build();

    /// More options of one element are invalid, because the library copies all earlier options for each.
    static final int MAX_OPTIONS = 1_000;

    private final Extensions extensions;
    private String problem = "";

    OptionEncoder(Extensions extensions) {
        this.extensions = extensions;
    }

    /// Why the first invalid option was left out; empty if all were valid.
    String problem() {
        return problem;
    }

    /// @param scope  in which the names of custom options are looked up
    /// @param target gives the options of the descriptor; it is called only if there are some
    void encode(List<OptionElement> options, String scope, Supplier<Message.Builder> target) {
        var assigned = new HashSet<String>();
        for (var option : options) {
            try {
                require(options.size() <= MAX_OPTIONS, "its element has more than %d options", MAX_OPTIONS);
                var type = target.get().getDescriptorForType();
                var assignment = resolve(option, type, scope, new ArrayList<>());
                check(assignment, assigned);
                var parsed = DynamicMessage.newBuilder(type);
                PARSER.merge(textOf(assignment, scope), extensions.registry(), parsed);
                var value = parsed.buildPartial();
                require(assignment.path.size() > 1 || value.isInitialized(), "it lacks a required field");
                addPaths(value, "", assigned);
                target.get().mergeFrom(value.toByteString());
            } catch (IllegalArgumentException | IOException e) {
                if (problem.isEmpty()) problem = "the option " + option.getName() + " is invalid: " + e.getMessage();
            }
        }
    }

    private Assignment resolve(OptionElement option, Descriptor root, String scope, List<FieldDescriptor> path) {
        var names = option.isParenthesized()
                ? List.of(option.getName())
                : List.of(option.getName().split("\\.", -1));
        for (var name : names) {
            require(path.size() < ProtoText.MAX_DEPTH, "it is nested too deeply");
            var type = path.isEmpty() ? root : typeOfParts(path.getLast());
            var field = option.isParenthesized() ? extensions.find(name, scope) : type.findFieldByName(name);
            if (field == null || !field.getContainingType().equals(type)) {
                throw new IllegalArgumentException(name + " is not defined for " + type.getFullName()
                        + (option.isParenthesized() ? "; import the file that defines it" : ""));
            }
            path.add(field);
        }
        return option.getValue() instanceof OptionElement part
                ? resolve(part, root, scope, path)
                : new Assignment(path, option.getKind(), option.getValue());
    }

    private static Descriptor typeOfParts(FieldDescriptor field) {
        boolean isSingleMessage = field.getJavaType() == JavaType.MESSAGE && !field.isRepeated();
        require(isSingleMessage, "%s can only be set as a whole", field.getName());
        return field.getMessageType();
    }

    /// Outside of braces, the compiler is stricter than the text format.
    private static void check(Assignment assignment, Set<String> assigned) {
        var path = assignment.path;
        var field = path.getLast();
        require(!OptionPrinter.isUnsupported(path.getFirst()), "proto2 and proto3 do not have it");
        String numbers = path.stream().map(part -> "." + part.getNumber()).collect(Collectors.joining());
        require(assigned.add(numbers) || field.isRepeated(), "it is set twice");
        boolean fits = switch (field.getJavaType()) {
            case BOOLEAN -> assignment.kind == Kind.BOOLEAN;
            case ENUM -> assignment.kind == Kind.ENUM || assignment.kind == Kind.BOOLEAN;
            case FLOAT, DOUBLE -> assignment.value.toString().matches("-?([0-9.].*|inf|nan)");
            default -> assignment.kind != Kind.LIST;
        };
        require(fits, "its value is not of the type %s", field.getType());
    }

    /// Adds the numbers that lead to each field that is set, such as `.5002.1`.
    private static void addPaths(Message message, String outer, Set<String> paths) {
        message.getAllFields().forEach((field, value) -> {
            String path = outer + "." + field.getNumber();
            paths.add(path);
            if (value instanceof Message inner) addPaths(inner, path, paths);
        });
    }

    private String textOf(Assignment assignment, String scope) {
        var text = new StringBuilder();
        for (var field : assignment.path)
            text.append(text.isEmpty() ? "" : "{")
                    .append(OptionPrinter.nameInMessage(field))
                    .append(": ");
        append(assignment.kind, assignment.value, scope, text);
        return text.repeat('}', assignment.path.size() - 1).toString();
    }

    private void append(Kind kind, Object value, String scope, StringBuilder text) {
        switch (value) {
            case OptionPrimitive primitive -> append(primitive.getKind(), primitive.getValue(), scope, text);
            case Map<?, ?> members -> {
                text.append('{');
                members.forEach((name, member) -> {
                    // a list is written as one member for each item, so that the parser finds what is set twice
                    for (Object item : member instanceof List<?> items ? items : List.of(member)) {
                        text.append(' ')
                                .append(qualified(name.toString(), scope))
                                .append(": ");
                        append(Kind.STRING, item, scope, text);
                    }
                });
                text.append('}');
            }
            case String string when kind == Kind.STRING -> text.append(ProtoText.quote(ProtoText.bytesOf(string)));
            case String number when number.equalsIgnoreCase("-nan") -> text.append("nan");
            default -> text.append(ProtoText.requireShort(value.toString()));
        }
    }

    /// The text format needs the full names of extensions.
    private String qualified(String member, String scope) {
        require(!member.startsWith("[."), "%s must not begin with a dot", member);
        var extension =
                member.startsWith("[") ? extensions.find(member.substring(1, member.length() - 1), scope) : null;
        return extension == null ? member : OptionPrinter.nameInMessage(extension);
    }
}
