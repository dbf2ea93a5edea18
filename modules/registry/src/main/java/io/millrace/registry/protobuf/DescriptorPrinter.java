package io.millrace.registry.protobuf;

import static io.millrace.registry.protobuf.CompilerRules.require;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Writes a descriptor as a `.proto` file, with its fields in the order of their numbers.
///
/// The order of messages stays as it is, because a record names its message by its position.
final class DescriptorPrinter {

    private final FileDescriptorProto file;
    private final OptionPrinter options;
    private final boolean keepsPositions;
    private final boolean isProto3;
    private final StringBuilder text = new StringBuilder();

    private DescriptorPrinter(FileDescriptorProto file, OptionPrinter options, boolean keepsPositions) {
        this.file = file;
        this.options = options;
        this.keepsPositions = keepsPositions;
        this.isProto3 = file.getSyntax().equals("proto3");
    }

    /// The messages for the entries of maps are written out if other messages follow them.
    static String print(FileDescriptorProto file, OptionPrinter options) {
        return new DescriptorPrinter(file, options, true).printFile();
    }

    /// All maps are written as `map<K, V>`, as in the normalized schemas of Confluent's registry.
    static String printNormalized(FileDescriptorProto file, OptionPrinter options) {
        return new DescriptorPrinter(file, options, false).printFile();
    }

    private String printFile() {
        line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) line("package " + file.getPackage() + ";");
        printImports();
        printOptions(file.getOptions());
        file.getMessageTypeList().forEach(this::printMessage);
        file.getEnumTypeList().forEach(this::printEnum);
        file.getExtensionList().forEach(this::printExtension);
        file.getServiceList().forEach(this::printService);
        return text.toString();
    }

    private void line(String content) {
        text.append(content).append('\n');
    }

    private void printImports() {
        var kinds = new HashMap<Integer, String>();
        for (int position : file.getWeakDependencyList()) kinds.put(position, "weak ");
        for (int position : file.getPublicDependencyList()) kinds.put(position, "public ");
        var lines = new TreeSet<String>();
        for (int i = 0; i < file.getDependencyCount(); i++)
            lines.add("import " + kinds.getOrDefault(i, "") + ProtoText.quote(file.getDependency(i)) + ";");
        lines.forEach(this::line);
    }

    private void printOptions(Message values) {
        for (var option : options.print(values, file.getPackage())) line("option " + option + ";");
    }

    private String inBrackets(Message values, List<String> more) {
        var all = new ArrayList<>(options.print(values, file.getPackage()));
        all.addAll(more);
        return all.isEmpty() ? "" : " [" + String.join(", ", all) + "]";
    }

    private void printMessage(DescriptorProto message) {
        printMessage("message " + message.getName(), message);
    }

    private void printMessage(String head, DescriptorProto message) {
        line(head + " {");
        printOptions(message.getOptions());
        var implicit = implicitTypes(message);
        var written = message.getNestedTypeList().stream()
                .filter(type -> !implicit.containsKey(type.getName()))
                .toList();
        printFields(message, implicit);
        written.forEach(this::printMessage);
        message.getEnumTypeList().forEach(this::printEnum);
        for (var range : message.getReservedRangeList())
            line("reserved " + range(range.getStart(), range.getEnd() - 1) + ";");
        for (var name : message.getReservedNameList()) line("reserved " + ProtoText.quote(name) + ";");
        for (var range : message.getExtensionRangeList())
            line("extensions " + range(range.getStart(), range.getEnd() - 1) + inBrackets(range.getOptions(), List.of())
                    + ";");
        message.getExtensionList().forEach(this::printExtension);
        line("}");
    }

    /// The nested messages that are written as a part of their field, by name: groups, and entries of maps.
    private Map<String, DescriptorProto> implicitTypes(DescriptorProto message) {
        var nested = message.getNestedTypeList();
        boolean hidesEntries = !keepsPositions
                || nested.stream().dropWhile(type -> !isMapEntry(type)).allMatch(DescriptorPrinter::isMapEntry);
        var groups = new HashSet<String>();
        for (var field : message.getFieldList())
            if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) groups.add(simpleTypeOf(field));
        var implicit = new HashMap<String, DescriptorProto>();
        for (var type : nested)
            if (isMapEntry(type) ? hidesEntries : groups.contains(type.getName())) implicit.put(type.getName(), type);
        return implicit;
    }

    private static boolean isMapEntry(DescriptorProto type) {
        return type.getOptions().getMapEntry() && type.getFieldCount() == 2;
    }

    private void printFields(DescriptorProto message, Map<String, DescriptorProto> implicit) {
        var oneofs = new TreeMap<Integer, List<FieldDescriptorProto>>();
        var fields = new ArrayList<>(message.getFieldList());
        fields.sort(Comparator.comparingInt(FieldDescriptorProto::getNumber));
        for (var field : fields) {
            if (isInOneof(field))
                oneofs.computeIfAbsent(field.getOneofIndex(), _ -> new ArrayList<>())
                        .add(field);
            else printMember(field, message, implicit);
        }
        oneofs.forEach((index, members) -> {
            line("oneof " + message.getOneofDecl(index).getName() + " {");
            printOptions(message.getOneofDecl(index).getOptions());
            for (var field : members) printMember(field, message, implicit);
            line("}");
        });
    }

    private static boolean isInOneof(FieldDescriptorProto field) {
        return field.hasOneofIndex() && !field.getProto3Optional();
    }

    private void printMember(
            FieldDescriptorProto field, DescriptorProto message, Map<String, DescriptorProto> implicit) {
        String outer = ProtoNames.outer(field.getTypeName());
        boolean isNested = outer.isEmpty()
                ? !field.getTypeName().startsWith(".")
                : ("." + outer).endsWith("." + message.getName());
        // Each type is printed once. Otherwise groups in groups could make the text grow exponentially.
        var type = isNested ? implicit.remove(simpleTypeOf(field)) : null;
        if (type == null) printField(label(field) + typeOf(field), field);
        else if (isMapEntry(type))
            printField("map<" + typeOf(type.getField(0)) + ", " + typeOf(type.getField(1)) + ">", field);
        else
            printMessage(
                    label(field) + "group " + type.getName() + " = " + field.getNumber()
                            + inBrackets(field.getOptions(), List.of()),
                    type);
    }

    private void printField(String type, FieldDescriptorProto field) {
        var more = new ArrayList<String>();
        if (field.hasDefaultValue()) more.add("default = " + defaultOf(field));
        String jsonName = field.getJsonName();
        if (!jsonName.isEmpty() && !jsonName.equals(ProtoNames.camelCase(field.getName())))
            more.add("json_name = " + ProtoText.quote(jsonName));
        line(type + " " + field.getName() + " = " + field.getNumber() + inBrackets(field.getOptions(), more) + ";");
    }

    private static String defaultOf(FieldDescriptorProto field) {
        return switch (field.getType()) {
            case TYPE_STRING ->
                field.getDefaultValueBytes().isValidUtf8()
                        ? ProtoText.quote(field.getDefaultValue())
                        : ProtoText.quote(field.getDefaultValueBytes());
            case TYPE_BYTES -> '"' + field.getDefaultValue() + '"'; // it has escapes already
            default -> field.getDefaultValue();
        };
    }

    private static String typeOf(FieldDescriptorProto field) {
        boolean isSupported = field.getType() != FieldDescriptorProto.Type.TYPE_GROUP;
        require(isSupported, "the group %s is not supported in this place", field.getName());
        if (!field.getTypeName().isEmpty()) return field.getTypeName();
        require(field.hasType(), "the field %s has no type", field.getName());
        return field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
    }

    private static String simpleTypeOf(FieldDescriptorProto field) {
        return field.getTypeName().substring(field.getTypeName().lastIndexOf('.') + 1);
    }

    private String label(FieldDescriptorProto field) {
        return switch (field.getLabel()) {
            case LABEL_REPEATED -> "repeated ";
            case LABEL_REQUIRED -> "required ";
            case LABEL_OPTIONAL -> (isProto3 ? field.getProto3Optional() : !isInOneof(field)) ? "optional " : "";
        };
    }

    private void printEnum(EnumDescriptorProto type) {
        line("enum " + type.getName() + " {");
        printOptions(type.getOptions());
        for (var value : type.getValueList())
            line(value.getName() + " = " + value.getNumber() + inBrackets(value.getOptions(), List.of()) + ";");
        for (var range : type.getReservedRangeList()) line("reserved " + range(range.getStart(), range.getEnd()) + ";");
        for (var name : type.getReservedNameList()) line("reserved " + ProtoText.quote(name) + ";");
        line("}");
    }

    private static String range(int first, int last) {
        return first + (last == first ? "" : " to " + last);
    }

    private void printExtension(FieldDescriptorProto extension) {
        line("extend " + extension.getExtendee() + " {");
        printField(label(extension) + typeOf(extension), extension);
        line("}");
    }

    private void printService(ServiceDescriptorProto service) {
        line("service " + service.getName() + " {");
        printOptions(service.getOptions());
        for (var method : service.getMethodList()) {
            String input = (method.getClientStreaming() ? "stream " : "") + method.getInputType();
            String output = (method.getServerStreaming() ? "stream " : "") + method.getOutputType();
            line("rpc " + method.getName() + " (" + input + ") returns (" + output + ") {");
            printOptions(method.getOptions());
            line("}");
        }
        line("}");
    }
}
