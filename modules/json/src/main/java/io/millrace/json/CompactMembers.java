package io.millrace.json;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// The members of a small object, in their order and in a quarter of the memory of a hash map. Unmodifiable.
final class CompactMembers extends AbstractMap<String, JsonValue> {

    /// A look-up goes through all members.
    static final int MAX_SIZE = 64;

    /// Each name is followed by its value.
    private final Object[] namesAndValues;

    CompactMembers(Map<String, JsonValue> members) {
        namesAndValues = new Object[2 * members.size()];
        int index = 0;
        for (var member : members.entrySet()) {
            namesAndValues[index++] = member.getKey();
            namesAndValues[index++] = member.getValue();
        }
    }

    @Override
    public int size() {
        return namesAndValues.length / 2;
    }

    @Override
    public Set<Entry<String, JsonValue>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, JsonValue>> iterator() {
                return IntStream.range(0, size())
                        .mapToObj(CompactMembers.this::member)
                        .iterator();
            }

            @Override
            public int size() {
                return CompactMembers.this.size();
            }
        };
    }

    private Entry<String, JsonValue> member(int index) {
        return Map.entry((String) namesAndValues[2 * index], (JsonValue) namesAndValues[2 * index + 1]);
    }
}
