package io.millrace.acceptance;

import io.millrace.acceptance.LargeRequest.Effect;
import io.millrace.acceptance.LargeRequest.Elements;
import io.millrace.broker.OperationSample;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/// Derives the [LargeRequest]s of a private operation from the types in its sample: several for each collection,
/// and one for each string. `OperationTableTest` demands a sample for every kind of question to every operation.
final class LargeOperations {

    private static final int MAX_TEXT_CHARS = 100 << 20;

    /// Null mostly asks for everything.
    private static final String WITH_NULLS = " DISTINCT with nulls";

    /// Separators, for the operations whose contents are text.
    private static final byte[] FILLINGS = {',', '\t'};

    private final OperationSample<?, ?> sample;
    private final Supplier<StrainedNode> node;

    private LargeOperations(OperationSample<?, ?> sample, Supplier<StrainedNode> node) {
        this.sample = sample;
        this.node = node;
    }

    static List<LargeRequest> of(OperationSample<?, ?> sample, Supplier<StrainedNode> node) {
        var generator = new LargeOperations(sample, node);
        var requests = new ArrayList<LargeRequest>();
        // the sample itself is a large request if it asks about all that the node has
        if (sample.audited().isEmpty()) requests.add(generator.request("", "", Elements.DISTINCT, 1));
        generator.addRequests("question", generator.questionType(), sample.question(), requests);
        for (byte filling : FILLINGS) requests.add(generator.malformed(filling));
        return requests;
    }

    private LargeRequest malformed(byte filling) {
        var api = sample.operation().carrier();
        var name = sample.operation().tag() + " filled with " + filling;
        return new LargeRequest(name, api, api.latestVersion(), Effect.RECONFIGURES, MAX_TEXT_CHARS, size -> {
            var contents = new byte[size];
            Arrays.fill(contents, filling);
            return MessageUtil.toByteBufferAccessor(sample.requestWith(contents), api.latestVersion())
                    .buffer();
        });
    }

    private Type questionType() {
        if (!(sample.question() instanceof Collection<?>))
            return sample.question().getClass();
        var declaration = (ParameterizedType) sample.operation().getClass().getGenericSuperclass();
        return declaration.getActualTypeArguments()[0];
    }

    private void addRequests(String path, Type type, @Nullable Object value, List<LargeRequest> requests) {
        var raw = classOf(type, value);
        if (raw == String.class) {
            requests.add(request(" longest", path, Elements.DISTINCT, MAX_TEXT_CHARS));
        } else if (type instanceof ParameterizedType collection) {
            for (var elements : Elements.values()) {
                if (elements != Elements.REPEATED || List.class.isAssignableFrom(raw))
                    requests.add(request(" " + elements, path, elements, LargeRequest.MAX_ELEMENTS));
            }
            var plain = request("", path, Elements.DISTINCT, LargeRequest.MAX_ELEMENTS);
            var withNulls = request(WITH_NULLS, path, Elements.DISTINCT, LargeRequest.MAX_ELEMENTS);
            if (!withNulls.body().apply(1).equals(plain.body().apply(1))) requests.add(withNulls);
            var types = collection.getActualTypeArguments();
            for (int i = 0; i < types.length; i++)
                addRequests(path + "[" + i + "]", types[i], first(value, i), requests);
        } else if (raw.isRecord()) {
            for (var part : raw.getRecordComponents())
                addRequests(path + "." + part.getName(), part.getGenericType(), partOf(value, part), requests);
        }
    }

    private LargeRequest request(String how, String path, Elements elements, int maxSize) {
        var api = sample.operation().carrier();
        short version = api.latestVersion();
        IntFunction<ByteBuffer> body = size -> {
            var question = new Filler(path, elements, size, how.equals(WITH_NULLS))
                    .value("question", questionType(), sample.question(), 0);
            return MessageUtil.toByteBufferAccessor(sample.requestFor(question), version)
                    .buffer();
        };
        var name = "%s %s %s%s"
                .formatted(
                        sample.operation().tag(), sample.question().getClass().getSimpleName(), path, how);
        return new LargeRequest(
                name, api, version, sample.audited().isEmpty() ? Effect.READS : Effect.RECONFIGURES, maxSize, body);
    }

    private static Class<?> classOf(Type type, @Nullable Object value) {
        if (value instanceof Record) return value.getClass();
        var raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        return raw.isSealed() && raw.isInterface() ? raw.getPermittedSubclasses()[0] : raw;
    }

    /// The first element, key (0) or value (1); null if there is none.
    private static @Nullable Object first(@Nullable Object collection, int typeArgument) {
        var all = collection instanceof Map<?, ?> map ? (typeArgument == 0 ? map.keySet() : map.values()) : collection;
        return all instanceof Collection<?> some && !some.isEmpty()
                ? some.iterator().next()
                : null;
    }

    private static @Nullable Object partOf(@Nullable Object record, RecordComponent part) {
        try {
            var accessor = part.getAccessor();
            accessor.setAccessible(true);
            return record == null ? null : accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /// Copies the sample, with the names of [LargeState], and with `size` at the path `large`.
    private final class Filler {

        private final String large;
        private final Elements elements;
        private final int size;
        private final boolean hasNulls;
        private final Map<Class<?>, RecordComponent[]> parts = new LinkedHashMap<>();

        Filler(String large, Elements elements, int size, boolean hasNulls) {
            this.hasNulls = hasNulls;
            this.large = large;
            this.elements = elements;
            this.size = size;
        }

        /// @param number that of [Elements#number] inside the large collection, and else 0
        Object value(String path, Type type, @Nullable Object original, int number) {
            var raw = classOf(type, original);
            if (raw == String.class) return text(path, (String) original, number);
            if (type instanceof ParameterizedType generic) return collection(path, generic, original);
            if (raw.isRecord()) return record(path, raw, original, number);
            if (raw == Uuid.class) return node.get().state().topicId(number);
            if (raw == DescribeShareGroupOffsetsRequestGroup.class) {
                return new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(text(path + ".group", null, number + 2))
                        .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(LargeState.topic(0))
                                .setPartitions(List.of(0))));
            }
            if (raw == Integer.class) return number;
            if (original != null) return original;
            if (raw == int.class) return 0;
            if (raw == long.class || raw == Long.class) return (long) number;
            if (raw == boolean.class) return false;
            if (raw.isEnum()) return raw.getEnumConstants()[0];
            throw new AssertionError("unsupported type of " + path + ": " + type);
        }

        private String text(String path, @Nullable String original, int number) {
            // the only address that a node may try is its own
            if (original != null && original.endsWith(":9092")) {
                var own = node.get().broker().bootstrap();
                return own + ("," + own).repeat(path.equals(large) ? size / (own.length() + 1) : 0);
            }
            boolean isGroup = "billing".equals(original) || path.endsWith("group");
            var text = isGroup ? LargeState.group(number) : LargeState.topic(number);
            if (!isGroup && number == 0 && original != null && !original.equals("orders")) text = original;
            if (path.equals(large)) return text + "x".repeat(size);
            return elements == Elements.LONG && number > 0 ? LargeRequest.longest(text) : text;
        }

        private Object collection(String path, ParameterizedType type, @Nullable Object original) {
            var types = type.getActualTypeArguments();
            boolean isLarge = path.equals(large);
            int count = isLarge ? size : first(original, 0) != null || large.startsWith(path + "[") ? 1 : 0;
            var keys = new ArrayList<>();
            var entries = new LinkedHashMap<>();
            for (int i = 0; i < count; i++) {
                int inner = isLarge ? elements.number(i) : 0;
                keys.add(
                        i > 0 && inner == 0
                                ? keys.getFirst()
                                : value(path + "[0]", types[0], first(original, 0), inner));
                if (types.length > 1) entries.put(keys.getLast(), value(path + "[1]", types[1], first(original, 1), 0));
            }
            var raw = type.getRawType();
            if (raw == List.class) return keys;
            if (raw == Set.class) return new LinkedHashSet<>(keys);
            if (raw == SortedSet.class) return new TreeSet<>(keys);
            if (raw == Map.class) return entries;
            if (raw == SortedMap.class) return new TreeMap<>(entries);
            throw new AssertionError("unsupported type of " + path + ": " + type);
        }

        private Object record(String path, Class<?> type, @Nullable Object original, int number) {
            var components = parts.computeIfAbsent(type, Class::getRecordComponents);
            var values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                var part = components[i];
                var inner = path + "." + part.getName();
                var before = partOf(original, part);
                boolean mayBeNull = hasNulls
                        ? part.getAnnotatedType().isAnnotationPresent(Nullable.class)
                        : original != null && before == null;
                if (!mayBeNull || large.startsWith(inner))
                    values[i] = value(inner, part.getGenericType(), before, number);
            }
            try {
                var types = Arrays.stream(components).map(RecordComponent::getType);
                var constructor = type.getDeclaredConstructor(types.toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return constructor.newInstance(values);
            } catch (InvocationTargetException e) {
                throw new IllegalArgumentException(e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
    }
}
