package io.millrace.registry.protobuf;

import java.util.SequencedMap;

/// A message with its fields.
///
/// @param name        with the package and the messages around it
/// @param packageName of its file; may be empty
/// @param fields      by number, in the order of the file
record ProtoMessage(String name, String packageName, SequencedMap<Integer, ProtoField> fields) {

    /// The name without the package.
    String localName() {
        return packageName.isEmpty() ? name : name.substring(packageName.length() + 1);
    }
}
