package io.millrace.registry.protobuf;

import static io.millrace.registry.protobuf.CompilerRules.require;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import io.millrace.registry.protobuf.FieldType.EnumType;
import io.millrace.registry.protobuf.FieldType.GroupType;
import io.millrace.registry.protobuf.FieldType.MapType;
import io.millrace.registry.protobuf.FieldType.MessageType;
import io.millrace.registry.protobuf.FieldType.ScalarType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/// Builds the descriptor of a parsed file. It checks almost nothing, so that stored schemas have a descriptor too.
///
/// The messages for maps and groups come after the written ones, because a record names its message by position.
final class DescriptorBuilder {

    /// How the descriptor names types.
    enum Naming {
        AS_WRITTEN,
        FULL
    }

    /// Longer full names are refused, because linking repeats them for each member.
    private static final int MAX_SCOPE_LENGTH = 1_000;

    /// More ranges in one `extensions` statement with options are refused, because each repeats the options.
    private static final int MAX_RANGES_WITH_OPTIONS = 16;

    private final ProtoFileElement file;
    private final ProtoTypes types;
    private final OptionEncoder options;
    private final Naming naming;

    /// @param types of the file and its imports
    DescriptorBuilder(ProtoFileElement file, ProtoTypes types, OptionEncoder options, Naming naming) {
        this.file = file;
        this.types = types;
        this.options = options;
        this.naming = naming;
    }

    /// @throws IllegalArgumentException if a type is missing, or no descriptor can express the file
    FileDescriptorProto build(String path) {
        var built = FileDescriptorProto.newBuilder().setName(path).addAllDependency(ProtoFiles.pathsIn(file));
        int position = file.getImports().size();
        for (var _ : file.getPublicImports()) built.addPublicDependency(position++);
        for (var _ : file.getWeakImports()) built.addWeakDependency(position++);
        if (file.getPackageName() != null) built.setPackage(file.getPackageName());
        if (isProto3()) built.setSyntax("proto3");
        String scope = scope("", built.getPackage());
        for (var type : file.getTypes()) {
            if (type instanceof MessageElement message) built.addMessageType(message(message, scope));
            else built.addEnumType(enumeration((EnumElement) type, scope));
        }
        for (var service : file.getServices()) built.addService(service(service, scope));
        options.encode(file.getOptions(), scope, built::getOptionsBuilder);
        return built.addAllExtension(extensions(file.getExtendDeclarations(), scope))
                .build();
    }

    private boolean isProto3() {
        return file.getSyntax() == Syntax.PROTO_3;
    }

    private static String scope(String outer, String name) {
        boolean isShortEnough = outer.length() + name.length() <= MAX_SCOPE_LENGTH;
        require(isShortEnough, "a full name has more than %d characters", MAX_SCOPE_LENGTH);
        return ProtoNames.join(outer, name);
    }

    private DescriptorProto message(MessageElement message, String outer) {
        String scope = scope(outer, message.getName());
        var built = DescriptorProto.newBuilder().setName(message.getName());
        for (var type : message.getNestedTypes()) {
            if (type instanceof MessageElement nested) built.addNestedType(message(nested, scope));
            else built.addEnumType(enumeration((EnumElement) type, scope));
        }
        addFields(message, scope, built);
        for (var reserved : message.getReserveds()) {
            built.addAllReservedName(names(reserved));
            for (var range : ranges(reserved.getValues()))
                built.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1);
        }
        for (var extensible : message.getExtensions()) {
            var ranges = ranges(extensible.getValues());
            var template = DescriptorProto.ExtensionRange.newBuilder();
            require(
                    extensible.getOptions().isEmpty() || ranges.size() <= MAX_RANGES_WITH_OPTIONS,
                    "too many ranges of %s share their options",
                    scope);
            options.encode(extensible.getOptions(), outer, template::getOptionsBuilder);
            for (var range : ranges)
                built.addExtensionRange(template.setStart(range.getFirst()).setEnd(range.getLast() + 1));
        }
        options.encode(message.getOptions(), outer, built::getOptionsBuilder);
        return built.addAllExtension(extensions(message.getExtendDeclarations(), scope))
                .build();
    }

    private void addFields(MessageElement message, String scope, DescriptorProto.Builder built) {
        var names = new HashSet<String>();
        for (var oneof : message.getOneOfs()) {
            int index = built.getOneofDeclCount();
            options.encode(
                    oneof.getOptions(), scope, built.addOneofDeclBuilder().setName(oneof.getName())::getOptionsBuilder);
            for (var field : oneof.getFields())
                built.addField(member(field, scope, built).setOneofIndex(index));
            for (var group : oneof.getGroups())
                built.addField(group(group, scope, built).setOneofIndex(index));
            names.add(oneof.getName());
        }
        for (var field : built.getFieldList()) names.add(field.getName());
        for (var field : message.getFields()) names.add(field.getName());
        for (var field : message.getFields()) {
            var member = member(field, scope, built);
            if (isProto3() && field.getLabel() == Field.Label.OPTIONAL) {
                // The compiler puts such a field into a oneof of its own.
                member.setOneofIndex(built.getOneofDeclCount()).setProto3Optional(true);
                String name = "_" + field.getName();
                while (!names.add(name)) name = "X" + name;
                built.addOneofDeclBuilder().setName(name);
            }
            built.addField(member);
        }
        for (var group : message.getGroups()) built.addField(group(group, scope, built));
    }

    /// @param message gets the type of the entries if the field is a map
    private FieldDescriptorProto.Builder member(FieldElement field, String scope, DescriptorProto.Builder message) {
        String type = field.getType();
        if (!type.startsWith("map<")) return field(field, typed(type, scope), scope);
        int comma = type.indexOf(',');
        var entry = message.addNestedTypeBuilder()
                .setName(ProtoNames.pascalCase(field.getName()) + "Entry")
                .addField(typed(type.substring("map<".length(), comma), scope)
                        .setName("key")
                        .setNumber(1))
                .addField(typed(type.substring(comma + 1, type.length() - 1).strip(), scope)
                        .setName("value")
                        .setNumber(2));
        entry.getOptionsBuilder().setMapEntry(true);
        var built = FieldDescriptorProto.newBuilder()
                .setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setTypeName("." + scope(scope, entry.getName()));
        return field(field, built, scope).setLabel(Label.LABEL_REPEATED);
    }

    private FieldDescriptorProto.Builder group(GroupElement group, String outer, DescriptorProto.Builder message) {
        String scope = scope(outer, group.getName());
        var type = message.addNestedTypeBuilder().setName(group.getName());
        for (var field : group.getFields()) type.addField(member(field, scope, type));
        return FieldDescriptorProto.newBuilder()
                .setName(group.getName().toLowerCase(Locale.ROOT))
                .setNumber(group.getTag())
                .setLabel(label(group.getLabel()))
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName("." + scope);
    }

    /// @param built has the type already
    private FieldDescriptorProto.Builder field(FieldElement field, FieldDescriptorProto.Builder built, String scope) {
        built.setName(field.getName()).setNumber(field.getTag()).setLabel(label(field.getLabel()));
        if (field.getDefaultValue() != null)
            built.setDefaultValueBytes(DefaultValues.normalize(built.getType(), field.getDefaultValue()));
        if (field.getJsonName() != null) built.setJsonNameBytes(ProtoText.bytesOf(field.getJsonName()));
        options.encode(field.getOptions(), scope, built::getOptionsBuilder);
        return built;
    }

    private static Label label(Field.@Nullable Label label) {
        if (label == Field.Label.REPEATED) return Label.LABEL_REPEATED;
        return label == Field.Label.REQUIRED ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL;
    }

    private FieldDescriptorProto.Builder typed(String written, String scope) {
        var field = FieldDescriptorProto.newBuilder().setLabel(Label.LABEL_OPTIONAL);
        return switch (types.type(written, scope)) {
            case ScalarType(var scalar) -> field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + scalar));
            case EnumType(var name) ->
                field.setType(FieldDescriptorProto.Type.TYPE_ENUM).setTypeName(typeName(written, name));
            case MessageType(var name) ->
                field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(typeName(written, name));
            case GroupType _, MapType _ ->
                throw new IllegalArgumentException(written + " cannot be an extension or the value of a map");
        };
    }

    private String typeName(String written, String full) {
        return naming == Naming.FULL ? "." + full : written;
    }

    private String messageName(String written, String scope) {
        return types.type(written, scope) instanceof MessageType(var name) ? typeName(written, name) : written;
    }

    private EnumDescriptorProto enumeration(EnumElement element, String outer) {
        String scope = scope(outer, element.getName());
        var built = EnumDescriptorProto.newBuilder().setName(element.getName());
        for (var constant : element.getConstants()) {
            var value = built.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            options.encode(constant.getOptions(), scope, value::getOptionsBuilder);
        }
        for (var reserved : element.getReserveds()) {
            built.addAllReservedName(names(reserved));
            for (var range : ranges(reserved.getValues())) {
                // the parser reads `max` as the highest number of a field
                int last = range.getLast() == ProtoTypes.MAX_NUMBER ? Integer.MAX_VALUE : range.getLast();
                built.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(last);
            }
        }
        options.encode(element.getOptions(), outer, built::getOptionsBuilder);
        return built.build();
    }

    private static List<IntRange> ranges(List<Object> values) {
        var ranges = new ArrayList<IntRange>();
        for (var value : values) {
            if (value instanceof Integer number) ranges.add(new IntRange(number, number));
            else if (value instanceof IntRange range) ranges.add(range);
        }
        return ranges;
    }

    private static List<String> names(ReservedElement reserved) {
        return reserved.getValues().stream()
                .filter(String.class::isInstance)
                .map(name -> ProtoText.unmasked((String) name))
                .toList();
    }

    private ServiceDescriptorProto service(ServiceElement service, String outer) {
        String scope = scope(outer, service.getName());
        var built = ServiceDescriptorProto.newBuilder().setName(service.getName());
        for (var rpc : service.getRpcs()) {
            var method = built.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(messageName(rpc.getRequestType(), outer))
                    .setOutputType(messageName(rpc.getResponseType(), outer))
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            options.encode(rpc.getOptions(), scope, method::getOptionsBuilder);
        }
        options.encode(service.getOptions(), outer, built::getOptionsBuilder);
        return built.build();
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> elements, String scope) {
        var extensions = new ArrayList<FieldDescriptorProto>();
        for (var element : elements) {
            for (var field : element.getFields()) {
                extensions.add(field(field, typed(field.getType(), scope), scope)
                        .setExtendee(messageName(element.getName(), scope))
                        .build());
            }
        }
        return extensions;
    }
}
