package io.millrace.registry.protobuf;

import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The rules of `protoc` that protobuf-java does not check when it links a file, because it expects descriptors
/// that `protoc` has written.
final class CompilerRules {

    private static final int FIRST_INTERNAL_NUMBER = 19_000;
    private static final int LAST_INTERNAL_NUMBER = 19_999;
    private static final int MAX_MESSAGE_DEPTH = 31;
    private static final int MAX_PACKAGE_LENGTH = 511;
    private static final int MAX_PACKAGE_PARTS = 101;
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");

    private final boolean isProto3;

    /// The full names so far. The values of an enum are beside it, not inside.
    private final Set<String> symbols = new HashSet<>();

    private final Set<String> extensionNumbers = new HashSet<>();

    private CompilerRules(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    /// @param imported all that the file imports, directly or not
    /// @throws IllegalArgumentException with the first rule that the file breaks
    static void check(FileDescriptor file, Collection<FileDescriptor> imported) {
        var rules = new CompilerRules(file.toProto().getSyntax().equals("proto3"));
        for (var other : imported) rules.symbols.addAll(namesIn(other));
        checkHead(file);
        namesIn(file).forEach(rules::declare);
        for (var message : file.getMessageTypes()) rules.checkMessage(message, 1);
        for (var type : file.getEnumTypes()) EnumRules.check(type, rules.isProto3);
        file.getExtensions().forEach(rules::checkExtension);
        for (var service : file.getServices()) checkService(service.toProto());
    }

    /// @param problem a format for the values
    @SuppressWarnings("AnnotateFormatMethod") // the product does not depend on the annotations of Error Prone
    static void require(boolean holds, String problem, Object... values) {
        if (!holds) throw new IllegalArgumentException(problem.formatted(values));
    }

    private static void checkHead(FileDescriptor file) {
        String name = file.getPackage();
        boolean isValid = name.isEmpty() || Stream.of(name.split("\\.", -1)).allMatch(NAME.asMatchPredicate());
        require(isValid, "%s is not a valid package", name);
        require(
                name.length() <= MAX_PACKAGE_LENGTH && name.split("\\.", -1).length <= MAX_PACKAGE_PARTS,
                "the name of the package is too long");
        var paths = new HashSet<String>();
        for (var other : file.getDependencies()) {
            require(paths.add(other.getName()), "it imports %s twice", other.getName());
            require(isLite(file) || !isLite(other), "only a file for LITE_RUNTIME can import %s", other.getName());
        }
    }

    /// The compiler looks for the types of a method among the methods first.
    private static void checkService(ServiceDescriptorProto service) {
        var names = new HashSet<String>();
        for (var method : service.getMethodList()) names.add(method.getName());
        for (var method : service.getMethodList()) {
            for (var type : List.of(method.getInputType(), method.getOutputType())) {
                require(
                        !names.contains(type),
                        "in %s, %s is a method; write the full name of the message",
                        service.getName(),
                        type);
            }
        }
    }

    private static boolean isLite(FileDescriptor file) {
        return file.getOptions().getOptimizeFor() == FileOptions.OptimizeMode.LITE_RUNTIME;
    }

    private static List<String> namesIn(FileDescriptor file) {
        var members = List.of(file.getMessageTypes(), file.getServices(), file.getExtensions());
        return names(file.getPackage(), file.getEnumTypes(), members);
    }

    private static List<String> names(
            String scope, List<EnumDescriptor> enums, List<List<? extends GenericDescriptor>> others) {
        var members = new ArrayList<GenericDescriptor>(enums);
        for (var type : enums) members.addAll(type.getValues());
        others.forEach(members::addAll);
        return members.stream()
                .map(member -> ProtoNames.join(scope, member.getName()))
                .toList();
    }

    private void declare(String name) {
        require(symbols.add(name), "%s is defined twice; the values of an enum share the scope around it", name);
    }

    private void checkMessage(Descriptor message, int depth) {
        String name = message.getFullName();
        require(depth <= MAX_MESSAGE_DEPTH, "the message %s is nested too deeply", name);
        require(
                !isProto3 || !(message.isExtendable() || message.getOptions().getMessageSetWireFormat()),
                "the message %s cannot have extensions in proto3",
                name);
        var members =
                List.of(message.getFields(), message.getOneofs(), message.getNestedTypes(), message.getExtensions());
        names(name, message.getEnumTypes(), members).forEach(this::declare);
        for (var oneof : message.getOneofs()) {
            require(NAME.matcher(oneof.getName()).matches(), "%s is not a valid name", oneof.getName());
            require(oneof.getFieldCount() > 0, "the oneof %s has no fields", oneof.getFullName());
        }
        var reservations = Reservations.of(message);
        var jsonNames = new HashSet<String>();
        for (var field : message.getFields()) {
            reservations.requireFree(field.getName(), field.getNumber());
            boolean hasOwnJsonName = jsonNames.add(ProtoNames.camelCase(field.getName())) || !isProto3;
            requireOf(field, hasOwnJsonName, "has the JSON name of another field");
            checkField(field);
        }
        for (var nested : message.getNestedTypes()) checkMessage(nested, depth + 1);
        for (var type : message.getEnumTypes()) EnumRules.check(type, isProto3);
        message.getExtensions().forEach(this::checkExtension);
    }

    private void checkField(FieldDescriptor field) {
        int number = field.getNumber();
        requireOf(
                field,
                number < FIRST_INTERNAL_NUMBER || number > LAST_INTERNAL_NUMBER,
                "has a number that Protobuf reserves for itself");
        requireOf(field, !isProto3 || !field.hasDefaultValue(), "cannot have a default value in proto3");
        requireOf(
                field,
                field.getContainingOneof() == null || !field.isRepeated(),
                "is a map, which cannot be in a oneof");
        var options = field.getOptions();
        requireOf(field, !options.getPacked() || field.isPackable(), "cannot be packed");
        requireOf(
                field,
                !(options.getLazy() || options.getUnverifiedLazy()) || field.getType() == FieldDescriptor.Type.MESSAGE,
                "cannot be lazy");
        requireOf(
                field,
                options.getJstype() == FieldOptions.JSType.JS_NORMAL || field.getJavaType() == JavaType.LONG,
                "needs 64 bits for a jstype");
        checkType(field);
    }

    private void checkType(FieldDescriptor field) {
        requireOf(
                field,
                !field.toProto().getTypeName().startsWith("group."),
                "needs a dot before its type, because group is a keyword");
        String defaultValue = field.toProto().getDefaultValue();
        switch (field.getType()) {
            case BOOL -> requireOf(field, defaultValue.matches("|true|false"), "needs true or false as its default");
            case FLOAT, DOUBLE ->
                requireOf(field, defaultValue.matches("[-0-9.E]*|-?inf|nan"), "needs a number as its default");
            case GROUP -> {
                requireOf(field, !isProto3, "cannot be a group in proto3");
                var initial = field.getMessageType().getName().charAt(0);
                requireOf(field, Character.isUpperCase(initial), "is a group, which needs a capital letter");
            }
            case MESSAGE ->
                requireOf(
                        field,
                        field.isRepeated()
                                || !field.getMessageType().getOptions().getMapEntry(),
                        "has the type of a map's entries");
            case ENUM -> {
                var type = field.getEnumType();
                requireOf(field, !isProto3 || !type.isClosed(), "cannot have an enum of proto2 in proto3");
                requireOf(
                        field,
                        !field.getContainingType().getOptions().getMapEntry()
                                || type.getValues().getFirst().getNumber() == 0,
                        "needs an enum whose first value is 0");
            }
            default -> {}
        }
    }

    private void checkExtension(FieldDescriptor field) {
        var extended = field.getContainingType();
        boolean mayExtend = !isLite(field.getFile()) || isLite(extended.getFile());
        requireOf(field, mayExtend, "can extend only messages for LITE_RUNTIME");
        String sibling = ProtoNames.join(
                ProtoNames.outer(field.getFullName()), field.toProto().getExtendee());
        boolean isMessage = !symbols.contains(sibling) || sibling.equals(extended.getFullName());
        requireOf(field, isMessage, "extends " + sibling + ", which is no message");
        requireOf(field, !field.isRequired(), "is an extension, which cannot be required");
        boolean hasDefaultName = field.getJsonName().equals(ProtoNames.camelCase(field.getName()));
        requireOf(field, hasDefaultName, "is an extension, which has no json_name");
        requireOf(
                field,
                !isProto3 || extended.getFile().getName().equals(KnownFiles.DESCRIPTOR),
                "can extend only options in proto3");
        boolean hasOwnNumber = extensionNumbers.add(extended.getFullName() + "=" + field.getNumber());
        requireOf(field, hasOwnNumber, "has the number of another extension");
        checkField(field);
    }

    private static void requireOf(FieldDescriptor field, boolean holds, String problem) {
        require(holds, "the field %s %s", field.getFullName(), problem);
    }
}
