package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclFilter.Names;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Optional;

/// Encodes and decodes ACLs in metadata records and controller commands, with Kafka's numbers. The layout never
/// changes.
public final class AclCodec {

    private static final byte LITERAL = Names.LITERAL.code();
    private static final byte PREFIXED = Names.PREFIXED.code();

    /// Encoded by position; append new values at the end.
    private static final List<Names> NAMES = List.of(Names.ANY, Names.MATCHING, Names.LITERAL, Names.PREFIXED);

    private AclCodec() {}

    public static void write(Acl acl, FieldWriter out) {
        var resources = acl.resources();
        out.unsignedByte(resources.type().code());
        out.text(resources.name());
        out.unsignedByte(resources.isPrefix() ? PREFIXED : LITERAL);
        out.text(acl.principal());
        out.text(acl.host());
        out.unsignedByte(acl.operation().code());
        out.unsignedByte(acl.permission().code());
    }

    public static Acl acl(FieldReader in) {
        return new Acl(
                new ResourcePattern(type(in), in.text(), isPrefix(in)),
                in.text(),
                in.text(),
                operation(in),
                permission(in));
    }

    public static void write(AclFilter filter, FieldWriter out) {
        out.optional(filter.type(), type -> out.unsignedByte(type.code()));
        out.optional(filter.name(), out::text);
        out.choice(filter.names(), NAMES);
        out.optional(filter.principal(), out::text);
        out.optional(filter.host(), out::text);
        out.optional(filter.operation(), operation -> out.unsignedByte(operation.code()));
        out.optional(filter.permission(), permission -> out.unsignedByte(permission.code()));
    }

    public static AclFilter filter(FieldReader in) {
        return new AclFilter(
                in.optional(() -> type(in)),
                in.optional(in::text),
                in.choice(NAMES),
                in.optional(in::text),
                in.optional(in::text),
                in.optional(() -> operation(in)),
                in.optional(() -> permission(in)));
    }

    private static ResourceType type(FieldReader in) {
        int code = in.unsignedByte();
        return known(ResourceType.of(code), "resource type", code);
    }

    private static boolean isPrefix(FieldReader in) {
        int code = in.unsignedByte();
        return known(
                code == LITERAL || code == PREFIXED ? Optional.of(code == PREFIXED) : Optional.empty(),
                "pattern type",
                code);
    }

    private static Operation operation(FieldReader in) {
        int code = in.unsignedByte();
        return known(Operation.of(code), "operation", code);
    }

    private static Permission permission(FieldReader in) {
        int code = in.unsignedByte();
        return known(Permission.of(code), "permission", code);
    }

    private static <T> T known(Optional<T> value, String what, int code) {
        return value.orElseThrow(
                () -> UnreadableRecordException.ofNewerRelease("an ACL has %s %d".formatted(what, code)));
    }
}
