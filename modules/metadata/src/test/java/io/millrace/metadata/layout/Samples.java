package io.millrace.metadata.layout;

import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.metadata.image.Verification;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import io.millrace.model.filter.HeaderFilter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Makes values of any record class. All numbers, texts and ids of a value differ, so swapped fields show.
///
/// Some samples leave fields empty, because codecs choose older types and versions for such values.
final class Samples {

    private static final Map<Class<?>, Object> EMPTY = Map.of(
            int.class, 0,
            long.class, 0L,
            Demotion.class, Demotion.NONE,
            ReplicaMove.class, ReplicaMove.NONE,
            Verification.class, Verification.NONE);

    private final Random random;
    private final int emptyPercent;
    private int counter;

    private Samples(long seed, int emptyPercent) {
        this.random = new Random(seed);
        this.emptyPercent = emptyPercent;
    }

    /// Always the same values, the fullest first. The values that a constructor refuses are left out.
    static <T> List<T> of(Class<T> type, int attempts) {
        var samples = new ArrayList<T>();
        for (int i = 0; i < attempts; i++) {
            try {
                long seed = (type.getSimpleName().hashCode() + (long) i) * 0x9e3779b97f4a7c15L;
                samples.add(type.cast(new Samples(seed, 80 * i / attempts).value(type)));
            } catch (InvocationTargetException e) {
                if (!(e.getCause() instanceof IllegalArgumentException)) throw new AssertionError(type.getName(), e);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(type.getName(), e);
            }
        }
        return samples;
    }

    /// The record classes of a sealed type, or the class itself.
    static <T> List<Class<? extends T>> classesOf(Class<T> type) {
        return leaves(type)
                .<Class<? extends T>>map(leaf -> leaf.asSubclass(type))
                .toList();
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(Samples::leaves)
                : Stream.of(type);
    }

    private Object value(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) return collection(generic);
        var plain = (Class<?>) type;
        var empty = EMPTY.get(plain);
        if (empty != null && isEmpty()) return empty;
        int next = ++counter;
        if (plain == int.class || plain == Integer.class) return next;
        if (plain == long.class || plain == Long.class) return (long) next;
        if (plain == short.class) return (short) next;
        if (plain == double.class || plain == Double.class) return next + 0.5;
        if (plain == boolean.class) return random.nextBoolean();
        if (plain == String.class) return "t" + next;
        if (plain == Uuid.class) return new Uuid(next, ++counter);
        if (plain == Errors.class) return random.nextBoolean() ? Errors.NOT_CONTROLLER : Errors.UNKNOWN_SERVER_ERROR;
        if (plain == Split.class) return new Split(1, 2, 6, Split.State.FINAL, next, 5, 3, 99);
        if (plain == Splits.class) return Splits.NONE;
        if (plain == HeaderFilter.class) return ((HeaderFilter.Result.Valid) HeaderFilter.parse("a = 'b'")).filter();
        if (plain == MetadataRecord.class) return value(MetadataRecord.TopicCreated.class);
        if (plain == PartitionState.class) return withEligibleUnverified((PartitionState) record(plain));
        if (plain.isEnum()) return anyOf(plain.getEnumConstants());
        return plain.isSealed() ? value(anyOf(plain.getPermittedSubclasses())) : record(plain);
    }

    private Object record(Class<?> type) throws ReflectiveOperationException {
        var components = type.getRecordComponents();
        var values = new ArrayList<@Nullable Object>();
        for (var component : components) {
            boolean isNull = component.getAnnotatedType().isAnnotationPresent(Nullable.class) && isEmpty();
            values.add(isNull ? null : value(component.getGenericType()));
        }
        var types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        return type.getDeclaredConstructor(types).newInstance(values.toArray());
    }

    /// A partition keeps only its eligible leaders as unverified.
    private static PartitionState withEligibleUnverified(PartitionState state) {
        var given = state.verification();
        return given.equals(Verification.NONE)
                ? state
                : state.with(new Verification(state.eligibleLeaders(), given.uncompared(), given.uncleanEpoch()));
    }

    private Object collection(ParameterizedType type) throws ReflectiveOperationException {
        var arguments = type.getActualTypeArguments();
        var raw = type.getRawType();
        var entries = new LinkedHashMap<Object, Object>();
        for (int left = isEmpty() ? 0 : 1 + random.nextInt(2); left > 0; left--)
            entries.put(value(arguments[0]), arguments.length == 2 ? value(arguments[1]) : "");
        if (raw.equals(List.class)) return List.copyOf(entries.keySet());
        if (raw.equals(Set.class)) return new LinkedHashSet<>(entries.keySet());
        return raw.equals(SortedMap.class) ? new TreeMap<>(entries) : entries;
    }

    private <T> T anyOf(T[] values) {
        return values[random.nextInt(values.length)];
    }

    private boolean isEmpty() {
        return random.nextInt(100) < emptyPercent;
    }
}
