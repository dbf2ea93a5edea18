package io.millrace.registry.protobuf;

import static io.millrace.registry.protobuf.CompilerRules.require;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// The names and numbers that the members of a message or enum must not have, for [CompilerRules].
final class Reservations {

    private final String owner;
    private final Set<String> names = new HashSet<>();

    /// The last number of each range by its first. The ranges do not overlap.
    private final TreeMap<Integer, Integer> ranges = new TreeMap<>();

    private Reservations(String owner, List<String> reservedNames) {
        this.owner = owner;
        for (var name : reservedNames) require(names.add(name), "%s reserves the name %s twice", owner, name);
    }

    /// What is reserved, and what is left to extensions.
    static Reservations of(Descriptor message) {
        String name = message.getFullName();
        var proto = message.toProto();
        var all = new Reservations(name, proto.getReservedNameList());
        for (var range : proto.getReservedRangeList()) all.add(range.getStart(), range.getEnd() - 1);
        for (var range : proto.getExtensionRangeList()) {
            boolean isInRange = range.getEnd() - 1 <= ProtoTypes.MAX_NUMBER
                    || proto.getOptions().getMessageSetWireFormat();
            require(isInRange, "the extensions of %s go beyond the highest number", name);
            all.add(range.getStart(), range.getEnd() - 1);
        }
        require(all.isFree(Integer.MIN_VALUE, 0), "%s reserves a number that is not positive", name);
        return all;
    }

    static Reservations of(EnumDescriptor type) {
        var all = new Reservations(type.getFullName(), type.toProto().getReservedNameList());
        for (var range : type.toProto().getReservedRangeList()) all.add(range.getStart(), range.getEnd());
        return all;
    }

    void requireFree(String name, int number) {
        require(!names.contains(name), "the name of %s.%s is reserved", owner, name);
        require(isFree(number, number), "the number %d of %s.%s is reserved", number, owner, name);
    }

    private void add(int first, int last) {
        require(first <= last, "the range %d to %d of %s is empty", first, last, owner);
        require(isFree(first, last), "the range %d to %d of %s overlaps another", first, last, owner);
        ranges.put(first, last);
    }

    private boolean isFree(int first, int last) {
        var before = ranges.floorEntry(last);
        return before == null || before.getValue() < first;
    }
}
