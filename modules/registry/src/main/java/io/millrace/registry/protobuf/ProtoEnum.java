package io.millrace.registry.protobuf;

import java.util.Map;

/// An enum.
///
/// @param name   with the package and the messages around it
/// @param values names by number; of several names for a number, the first
record ProtoEnum(String name, Map<Integer, String> values) {}
