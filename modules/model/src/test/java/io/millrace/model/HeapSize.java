package io.millrace.model;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.PhantomReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.openjdk.jol.util.ObjectUtils;
import org.openjdk.jol.vm.VM;

/// Measures the heap that real objects take, with JOL. Unit tests run with compact object headers, as nodes do.
///
/// The walk follows every reference, except to what leads to the objects of other tests in this JVM. Subtract an
/// earlier measurement to leave out what objects share.
public final class HeapSize {

    static {
        // Without this property, JOL cannot read the fields of records and lambdas.
        System.setProperty("jol.magicFieldOffset", "true");
        // The layout follows from the offsets of fields, so no agent is needed.
        System.setProperty("jol.skipDynamicAttach", "true");
        System.setProperty("jol.skipHotspotSAAttach", "true");
    }

    private static final ClassValue<List<Field>> REFERENCES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            var fields = new ArrayList<Field>();
            for (Class<?> each = type; each != null; each = each.getSuperclass())
                for (var field : each.getDeclaredFields())
                    if (!Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive()) fields.add(field);
            return fields;
        }
    };

    private HeapSize() {}

    /// The bytes of all objects that can be reached from `roots`.
    public static long of(Object... roots) {
        return bytesByClass(roots).values().stream().mapToLong(Long::longValue).sum();
    }

    /// Fails if `measuredBytes` exceed `assumedBytes`, with the largest classes that can be reached from `root`.
    public static void assertAtMost(long assumedBytes, long measuredBytes, Object root) {
        assertTrue(
                measuredBytes <= assumedBytes,
                () -> bytesByClass(root).entrySet().stream()
                        .sorted(Map.Entry.<Class<?>, Long>comparingByValue().reversed())
                        .limit(20)
                        .map(entry -> entry.getValue() + " " + entry.getKey().getTypeName())
                        .collect(joining(
                                "\n",
                                "it takes %,d bytes, but %,d are assumed%n".formatted(measuredBytes, assumedBytes),
                                "")));
    }

    private static Map<Class<?>, Long> bytesByClass(Object... roots) {
        var bytes = new HashMap<Class<?>, Long>();
        var seen = Collections.newSetFromMap(new IdentityHashMap<>());
        var unvisited = new ArrayDeque<Object>();
        Consumer<@Nullable Object> reach = object -> {
            if (object != null && !isOfWholeJvm(object) && seen.add(object)) unvisited.add(object);
        };
        for (var root : roots) reach.accept(root);
        for (var object = unvisited.poll(); object != null; object = unvisited.poll()) {
            bytes.merge(object.getClass(), VM.current().sizeOf(object), Long::sum);
            if (object instanceof Object[] array) for (var element : array) reach.accept(element);
            for (var field : REFERENCES.get(object.getClass())) reach.accept(ObjectUtils.value(object, field));
        }
        return bytes;
    }

    /// The cleaner of a direct buffer is in a list with those of all other buffers.
    private static boolean isOfWholeJvm(Object object) {
        return object instanceof PhantomReference
                || object instanceof Thread
                || object instanceof ClassLoader
                || object instanceof Class;
    }
}
