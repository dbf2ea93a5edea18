package io.millrace.metadata.layout;

import io.millrace.model.filter.HeaderFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A value as text, and what its bytes prove about a layout. Unlike `toString`, the text hides no field.
///
/// @param cases each constant, boolean, null and empty collection that a field has, and each pair of fields of one
///              type that differ
record Description(String text, Set<String> cases) {

    static Description of(Object value) {
        var cases = new HashSet<String>();
        return new Description(value.getClass().getSimpleName() + describe(value, "", cases), cases);
    }

    private static String describe(@Nullable Object value, String field, Set<String> cases) {
        if (value == null || value instanceof Enum<?> || value instanceof Boolean) {
            var text = value instanceof Enum<?> constant ? constant.name() : String.valueOf(value);
            cases.add(field + " is " + text);
            return text;
        }
        cases.add(field + " is present");
        return switch (value) {
            case Uuid id -> id.getMostSignificantBits() + ":" + id.getLeastSignificantBits();
            case HeaderFilter filter -> filter.text();
            case Map<?, ?> map -> describe(new TreeMap<>(map).entrySet(), field, cases);
            case Map.Entry<?, ?> entry ->
                describe(entry.getKey(), field, cases) + "=" + describe(entry.getValue(), field, cases);
            case Collection<?> items -> {
                cases.add(field + (items.isEmpty() ? " is empty" : " has items"));
                var text = new StringJoiner(" ", "[", "]");
                for (var item : items) text.add(describe(item, field, cases));
                yield text.toString();
            }
            case Record record -> describeFields(record, cases);
            default -> value.toString();
        };
    }

    private static String describeFields(Record record, Set<String> cases) {
        var components = record.getClass().getRecordComponents();
        var texts = new ArrayList<String>();
        var all = new StringJoiner(" ", "(", ")");
        for (var component : components) {
            var field = record.getClass().getName() + "." + component.getName();
            String text;
            try {
                text = describe(component.getAccessor().invoke(record), field, cases);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(field, e);
            }
            for (int i = 0; i < texts.size(); i++)
                if (components[i].getType() == component.getType()
                        && !texts.get(i).equals(text)) cases.add(field + " differs from " + components[i].getName());
            texts.add(text);
            all.add(component.getName() + "=" + text);
        }
        return all.toString();
    }
}
