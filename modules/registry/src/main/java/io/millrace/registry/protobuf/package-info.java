/// # registry.protobuf: Protobuf schemas
///
/// Wire's parser reads `.proto` files. Everything else is done here, because there is no library that links files
/// without a file system, and names what does not match.
///
/// - **Responsible for** parsing, linking, comparing and printing `.proto` files, for their binary descriptors,
///   which some clients send instead, and for decoding records to JSON and encoding it.
/// - **Not responsible for** resolving references: the caller provides all texts.
/// - **Used by** `registry.state`. The library is loaded with the first Protobuf schema.
/// - **Thread** any.
///
/// Read [ProtobufSchema] first.
///
/// - files: [ProtoFiles], [KnownFiles]
/// - linked types: [ProtoTypes], [ProtoMessage], [ProtoEnum], [ProtoField], [FieldType], [Scalar]
/// - descriptors: [DescriptorFormat], [DescriptorBuilder], [DescriptorPrinter], [DescriptorEncoder], [Options]
/// - records: [ProtobufDecoder], [ProtobufEncoder], [ProtoOutput], [WellKnownTypes]
/// - changes: [ProtobufCompatibility]
@NullMarked
package io.millrace.registry.protobuf;

import org.jspecify.annotations.NullMarked;
