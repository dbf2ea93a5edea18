package io.millrace.registry.protobuf;

/// The type of a field. Names of messages and enums are complete: `package.Outer.Inner`.
sealed interface FieldType {

    record ScalarType(Scalar scalar) implements FieldType {}

    record EnumType(String name) implements FieldType {}

    record MessageType(String name) implements FieldType {}

    /// As [MessageType], in the old encoding with an end mark instead of a length.
    record GroupType(String name) implements FieldType {}

    /// @param value anything but a map
    record MapType(Scalar key, FieldType value) implements FieldType {}

    /// How values of this type are written.
    default Scalar.Encoding encoding() {
        return switch (this) {
            case ScalarType(var scalar) -> scalar.encoding;
            case EnumType _ -> Scalar.Encoding.VARINT;
            case GroupType _ -> Scalar.Encoding.GROUP;
            case MessageType _, MapType _ -> Scalar.Encoding.LENGTH;
        };
    }
}
