package io.millrace.registry.protobuf;

import static io.millrace.registry.protobuf.CompilerRules.require;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;

/// The part of [CompilerRules] for enums.
final class EnumRules {

    private EnumRules() {}

    static void check(EnumDescriptor type, boolean isProto3) {
        String name = type.getFullName();
        var reservations = Reservations.of(type);
        var numbers = new HashSet<Integer>();
        for (var value : type.getValues()) {
            reservations.requireFree(value.getName(), value.getNumber());
            require(
                    numbers.add(value.getNumber()) || type.getOptions().getAllowAlias(),
                    "the enum %s has the number %d twice, which needs the option allow_alias",
                    name,
                    value.getNumber());
        }
        require(
                !type.getOptions().hasAllowAlias()
                        || numbers.size() < type.getValues().size(),
                "the enum %s has the option allow_alias, but no alias",
                name);
        if (isProto3) checkOpen(type);
    }

    private static void checkOpen(EnumDescriptor type) {
        boolean startsAtZero = type.getValues().getFirst().getNumber() == 0;
        require(startsAtZero, "the first value of the enum %s must be 0 in proto3", type.getFullName());
        var byGeneratedName = new HashMap<String, EnumValueDescriptor>();
        for (var value : type.getValues()) {
            var first = byGeneratedName.computeIfAbsent(generatedName(value), _ -> value);
            require(
                    first.getNumber() == value.getNumber(),
                    "%s and %s would have the same name in generated code",
                    first.getFullName(),
                    value.getName());
        }
    }

    /// In the enum `OrderState`, the value `ORDER_STATE_NOT_PAID` becomes `NotPaid`.
    private static String generatedName(EnumValueDescriptor value) {
        String name = ProtoNames.pascalCase(value.getName().toLowerCase(Locale.ROOT));
        String prefix = value.getType().getName().replace("_", "");
        boolean hasPrefix = name.length() > prefix.length() && name.regionMatches(true, 0, prefix, 0, prefix.length());
        return hasPrefix ? ProtoNames.pascalCase(name.substring(prefix.length())) : name;
    }
}
