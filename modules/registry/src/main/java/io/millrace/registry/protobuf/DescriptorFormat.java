package io.millrace.registry.protobuf;

import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.PayloadReader;
import java.util.List;

/// The binary form of a `.proto` file, which is itself a Protobuf message.
///
/// Options that are not listed here are lost. Those of Confluent are kept: clients encrypt the fields that have
/// certain tags.
final class DescriptorFormat {

    private static final String ROOT = "google.protobuf.FileDescriptorProto";

    static final String TEXT = """
            syntax = "proto2"; package google.protobuf;
            message FileDescriptorProto {
              optional string name = 1; optional string package = 2; repeated string dependency = 3;
              repeated int32 public_dependency = 10; repeated int32 weak_dependency = 11;
              repeated DescriptorProto message_type = 4; repeated EnumDescriptorProto enum_type = 5;
              repeated ServiceDescriptorProto service = 6; repeated FieldDescriptorProto extension = 7;
              optional FileOptions options = 8; optional string syntax = 12;
            }
            message DescriptorProto {
              optional string name = 1; repeated FieldDescriptorProto field = 2; repeated DescriptorProto nested_type = 3;
              repeated EnumDescriptorProto enum_type = 4; repeated ExtensionRange extension_range = 5;
              repeated FieldDescriptorProto extension = 6; optional MessageOptions options = 7;
              repeated OneofDescriptorProto oneof_decl = 8; repeated ReservedRange reserved_range = 9;
              repeated string reserved_name = 10;
              message ExtensionRange { optional int32 start = 1; optional int32 end = 2; }
              message ReservedRange { optional int32 start = 1; optional int32 end = 2; }
            }
            message FieldDescriptorProto {
              optional string name = 1; optional string extendee = 2; optional int32 number = 3;
              optional Label label = 4; optional Type type = 5; optional string type_name = 6;
              optional string default_value = 7; optional FieldOptions options = 8; optional int32 oneof_index = 9;
              optional string json_name = 10; optional bool proto3_optional = 17;
              enum Label { LABEL_OPTIONAL = 1; LABEL_REQUIRED = 2; LABEL_REPEATED = 3; }
              enum Type {
                TYPE_DOUBLE = 1; TYPE_FLOAT = 2; TYPE_INT64 = 3; TYPE_UINT64 = 4; TYPE_INT32 = 5; TYPE_FIXED64 = 6;
                TYPE_FIXED32 = 7; TYPE_BOOL = 8; TYPE_STRING = 9; TYPE_GROUP = 10; TYPE_MESSAGE = 11; TYPE_BYTES = 12;
                TYPE_UINT32 = 13; TYPE_ENUM = 14; TYPE_SFIXED32 = 15; TYPE_SFIXED64 = 16; TYPE_SINT32 = 17;
                TYPE_SINT64 = 18;
              }
            }
            message OneofDescriptorProto { optional string name = 1; }
            message EnumDescriptorProto {
              optional string name = 1; repeated EnumValueDescriptorProto value = 2; optional EnumOptions options = 3;
              repeated EnumReservedRange reserved_range = 4; repeated string reserved_name = 5;
              message EnumReservedRange { optional int32 start = 1; optional int32 end = 2; }
            }
            message EnumValueDescriptorProto {
              optional string name = 1; optional int32 number = 2; optional EnumValueOptions options = 3;
            }
            message ServiceDescriptorProto { optional string name = 1; repeated MethodDescriptorProto method = 2; }
            message MethodDescriptorProto {
              optional string name = 1; optional string input_type = 2; optional string output_type = 3;
              optional bool client_streaming = 5; optional bool server_streaming = 6;
            }
            message FileOptions {
              optional string java_package = 1; optional string java_outer_classname = 8;
              optional OptimizeMode optimize_for = 9; optional bool java_multiple_files = 10;
              optional string go_package = 11; optional bool cc_generic_services = 16;
              optional bool java_generic_services = 17; optional bool py_generic_services = 18;
              optional bool java_generate_equals_and_hash = 20; optional bool deprecated = 23;
              optional bool java_string_check_utf8 = 27; optional bool cc_enable_arenas = 31;
              optional string objc_class_prefix = 36; optional string csharp_namespace = 37;
              optional string swift_prefix = 39; optional string php_class_prefix = 40;
              optional string php_namespace = 41; optional string php_metadata_namespace = 44;
              optional string ruby_package = 45; optional Meta confluent_file_meta = 1088;
              enum OptimizeMode { SPEED = 1; CODE_SIZE = 2; LITE_RUNTIME = 3; }
            }
            message MessageOptions {
              optional bool message_set_wire_format = 1; optional bool no_standard_descriptor_accessor = 2;
              optional bool deprecated = 3; optional bool map_entry = 7; optional Meta confluent_message_meta = 1088;
            }
            message FieldOptions {
              optional CType ctype = 1; optional bool packed = 2; optional bool deprecated = 3; optional bool lazy = 5;
              optional JSType jstype = 6; optional Meta confluent_field_meta = 1088;
              enum CType { STRING = 0; CORD = 1; STRING_PIECE = 2; }
              enum JSType { JS_NORMAL = 0; JS_STRING = 1; JS_NUMBER = 2; }
            }
            message OneofOptions {}
            message ServiceOptions { optional bool deprecated = 33; }
            message MethodOptions { optional bool deprecated = 33; }
            message EnumOptions {
              optional bool allow_alias = 2; optional bool deprecated = 3; optional Meta confluent_enum_meta = 1088;
            }
            message EnumValueOptions { optional bool deprecated = 1; optional Meta confluent_enum_value_meta = 1088; }
            message Meta {
              optional string doc = 1; repeated Param params = 2; repeated string tags = 3; repeated Rule rules = 4;
              message Param { optional string key = 1; optional string value = 2; }
              message Rule {
                optional string name = 1; optional string doc = 2; optional string expr = 3; optional string sql = 4;
              }
            }
            """;

    /// In a class of its own, so that it is linked when the first descriptor needs it.
    private static final class Linked {
        static final ProtoTypes TYPES = ProtoTypes.link(ProtoFiles.parse(TEXT), List.of());
    }

    private DescriptorFormat() {}

    static ProtoTypes types() {
        return Linked.TYPES;
    }

    static byte[] encode(JsonObject descriptor) {
        return DescriptorEncoder.encode(types(), types().message(ROOT), descriptor);
    }

    /// @throws IllegalArgumentException if it is not a descriptor
    static JsonObject decode(byte[] descriptor) {
        var decoded = PayloadReader.decode(
                "", descriptor, reader -> ProtobufDecoder.decode(types(), types().message(ROOT), reader));
        return switch (decoded) {
            case Decoded(JsonObject object) -> object;
            case Decoded _ -> throw new IllegalArgumentException("not a descriptor of a .proto file");
            case Mismatch mismatch ->
                throw new IllegalArgumentException("not a descriptor of a .proto file: " + mismatch.message());
        };
    }
}
