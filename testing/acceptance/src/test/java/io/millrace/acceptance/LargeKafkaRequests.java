package io.millrace.acceptance;

import io.millrace.acceptance.LargeRequest.Effect;
import io.millrace.acceptance.LargeRequest.Elements;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Derives the [LargeRequest]s of an API from its schemas: several for each list, and one for each string.
///
/// The other fields get values that a node accepts and names that [LargeState] has, so that the request gets
/// beyond the first check. They are chosen by the names of the fields. A field with a new name gets a neutral
/// value.
final class LargeKafkaRequests {

    private static final int MAX_BYTES = 100 << 20;
    private static final MemoryRecords RECORDS = BatchRequests.uncompressed("a");

    /// The types of resources that have settings: topics, groups and nodes.
    private static final List<Integer> CONFIG_RESOURCES = List.of(2, 32, 4);

    // names of fields
    private static final Set<String> SUBJECTS = Set.of("group_id", "records", "entity_name", "value");
    private static final Set<String> GROUPS =
            Set.of("group_id", "group_ids", "groups", "groups_names", "coordinator_keys");
    private static final Set<String> POSITIONS = Set.of(
            "partition",
            "partitions",
            "partition_index",
            "partition_indexes",
            "index",
            "producer_id_filters",
            "first_offset",
            "last_offset");
    private static final Set<String> RARE = Set.of(
            "instance_id",
            "group_instance_id",
            "cluster_id",
            "cursor",
            "server_assignor",
            "transactional_id_pattern",
            "forgotten_topics_data",
            "acknowledgement_batches",
            "deletions",
            "copartition_groups",
            "repartition_source_topics",
            "repartition_sink_topics",
            "state_changelog_topics");

    /// How one request is filled.
    ///
    /// @param list      the path of the list that has `size` elements; other lists have one element
    /// @param text      the path of the string that is as long as possible, or of the bytes that have `size`
    /// @param hasNulls  whether all else that can be null is null, which mostly asks for everything
    /// @param resources one of [#CONFIG_RESOURCES]
    private record Shape(String list, Elements elements, String text, boolean hasNulls, int resources) {}

    private record Site(String path, Type type) {}

    private final ApiKeys api;
    private final Supplier<LargeState> state;
    private final List<LargeRequest> requests = new ArrayList<>();

    private LargeKafkaRequests(ApiKeys api, Supplier<LargeState> state) {
        this.api = api;
        this.state = state;
    }

    /// Each field is tried in the newest version that has it.
    ///
    /// @param operationTags the tags that would turn a request of this API into a private operation
    static List<LargeRequest> of(
            ApiKeys api, short minVersion, short maxVersion, Set<Integer> operationTags, Supplier<LargeState> state) {
        var generator = new LargeKafkaRequests(api, state);
        generator.addWholeRequests(maxVersion, operationTags);
        var seen = new HashSet<String>();
        for (short version = maxVersion; version >= minVersion; version--) {
            var sites = sitesOf("", api.messageType.requestSchemas()[version]);
            for (var site : sites) if (seen.add(site.path())) generator.addRequests(version, site, sites);
        }
        return generator.requests;
    }

    /// All fields at any depth, without the structures themselves.
    private static List<Site> sitesOf(String path, Type type) {
        var sites = new ArrayList<Site>();
        if (!(type instanceof Schema)) sites.add(new Site(path, type));
        if (type.arrayElementType().orElse(type) instanceof Schema schema) {
            for (var field : schema.fields()) {
                var fields = field.def.type instanceof TaggedFields tagged
                        ? new TreeMap<>(tagged.fields()).values()
                        : List.of(field.def);
                for (var inner : fields) sites.addAll(sitesOf(path + "." + inner.name, inner.type));
            }
        }
        return sites;
    }

    private void addWholeRequests(short version, Set<Integer> operationTags) {
        var everything = new Shape("", Elements.DISTINCT, "", true, CONFIG_RESOURCES.getFirst());
        add(" with nulls", version, 1, size -> struct(version, everything, size));
        if (api.requestHeaderVersion(version) < 2) return;
        add(" with unknown tags", version, LargeRequest.MAX_ELEMENTS, size -> {
            var tags = new TreeMap<Integer, Object>();
            for (int tag = 100_000; tag < 100_000 + size; tag++) tags.put(tag, new RawTaggedField(tag, new byte[0]));
            return struct(version, everything, size).set("_tagged_fields", tags);
        });
        add(" with all private fields", version, MAX_BYTES, size -> {
            var ones = new byte[size];
            Arrays.fill(ones, (byte) 1);
            var tags = new TreeMap<Integer, Object>();
            for (var tag : PrivateTag.values()) tags.put(tag.number(), new RawTaggedField(tag.number(), ones));
            tags.keySet().removeAll(operationTags);
            return struct(version, everything, size).set("_tagged_fields", tags);
        });
    }

    private void addRequests(short version, Site site, List<Site> sites) {
        var path = site.path();
        int topics = CONFIG_RESOURCES.getFirst();
        if (site.type().isArray()) {
            var inside = sites.stream()
                    .filter(other -> other.path().startsWith(path + "."))
                    .toList();
            boolean canBeNull = inside.stream().anyMatch(other -> other.type().isNullable());
            boolean hasText = isText(site.type().arrayElementType().orElseThrow())
                    || inside.stream().anyMatch(other -> isText(other.type()));
            for (var elements : Elements.values()) {
                if (elements == Elements.LONG && !hasText) continue;
                addShape(path + " " + elements, version, new Shape(path, elements, "", false, topics));
                if (!canBeNull || elements == Elements.LONG) continue;
                for (int type : hasSettings() ? CONFIG_RESOURCES : List.of(topics)) {
                    var name = path + " " + elements + " with nulls" + (type == topics ? "" : ", type " + type);
                    addShape(name, version, new Shape(path, elements, "", true, type));
                }
            }
        } else if (isText(site.type())) {
            // a name may be repeated for each element of a list beside it
            var parent = path.substring(0, path.lastIndexOf('.') + 1);
            var list = sites.stream()
                    .filter(other -> other.type().isArray() && other.path().startsWith(parent))
                    .map(Site::path)
                    .reduce("", (deepest, next) -> deepest.isEmpty() || next.startsWith(deepest) ? next : deepest);
            var shape = new Shape(list, Elements.DISTINCT, path, false, topics);
            int maxSize = list.isEmpty() ? 1 : LargeRequest.MAX_ELEMENTS;
            add(path + " longest", version, maxSize, size -> struct(version, shape, size));
        } else if (isBytes(site.type())) {
            var shape = new Shape("", Elements.DISTINCT, path, false, topics);
            add(path + " longest", version, MAX_BYTES, size -> struct(version, shape, size));
        }
    }

    private boolean hasSettings() {
        return api.name.endsWith("Configs");
    }

    private static boolean isText(Type type) {
        return !type.isArray() && type.toString().endsWith("STRING");
    }

    private static boolean isBytes(Type type) {
        return type.toString().endsWith("BYTES") || type.toString().endsWith("RECORDS");
    }

    private void addShape(String name, short version, Shape shape) {
        add(name, version, LargeRequest.MAX_ELEMENTS, size -> struct(version, shape, size));
    }

    private void add(String name, short version, int maxSize, IntFunction<Struct> request) {
        requests.add(new LargeRequest(api.name + name, api, version, effect(), maxSize, size -> {
            var struct = request.apply(size);
            var bytes = ByteBuffer.allocate(struct.sizeOf());
            struct.writeTo(bytes);
            return bytes.flip();
        }));
    }

    private Effect effect() {
        if (api.name.contains("Delete")) return Effect.DELETES;
        return api.name.matches(".*Describe.*|List.*|Metadata|OffsetFetch") ? Effect.READS : Effect.ADDS;
    }

    private Struct struct(short version, Shape shape, int size) {
        return new Filler(shape, size).struct(api.messageType.requestSchemas()[version], "", 0, false);
    }

    /// Makes the values of one request. `number` is that of [Elements#number] inside the large list, and else 0.
    private final class Filler {

        private final Shape shape;
        private final int size;

        Filler(Shape shape, int size) {
            this.shape = shape;
            this.size = size;
        }

        Struct struct(Schema schema, String path, int number, boolean isLong) {
            var struct = new Struct(schema);
            for (var field : schema.fields()) {
                if (field.def.type instanceof TaggedFields tagged) {
                    struct.set(field, taggedFields(tagged.fields(), path, number, isLong));
                } else {
                    // only the first name of an element is long, so that there can be many elements
                    struct.set(
                            field, value(field.def.name, field.def.type, path + "." + field.def.name, number, isLong));
                    isLong &= !isText(field.def.type);
                }
            }
            return struct;
        }

        private Map<Integer, Object> taggedFields(Map<Integer, Field> fields, String path, int number, boolean isLong) {
            var values = new TreeMap<Integer, Object>();
            fields.forEach((tag, field) -> {
                var inner = path + "." + field.name;
                var value = isNeeded(inner) ? value(field.name, field.type, inner, number, isLong) : null;
                if (value != null) values.put(tag, value);
            });
            return values;
        }

        private boolean isNeeded(String path) {
            return isWithin(shape.list(), path) || isWithin(shape.text(), path);
        }

        private static boolean isWithin(String inner, String outer) {
            return inner.startsWith(outer) && (inner.length() == outer.length() || inner.charAt(outer.length()) == '.');
        }

        private @Nullable Object value(String name, Type type, String path, int number, boolean isLong) {
            boolean mayBeNull = type.isNullable() && !isNeeded(path);
            if (mayBeNull && (shape.hasNulls() ? !isSubject(name) : isRare(name) && !isEmptyAtJoin(name))) return null;
            if (type instanceof Schema schema) return struct(schema, path, number, isLong);
            if (type.isArray()) return array(name, type.arrayElementType().orElseThrow(), path, number, isLong);
            return primitive(name, type, path, number, isLong);
        }

        private Object[] array(String name, Type element, String path, int number, boolean isLong) {
            if (!isNeeded(path) && isRare(name)) return new Object[0];
            boolean isLarge = path.equals(shape.list());
            var array = new Object[isLarge ? size : 1];
            for (int i = 0; i < array.length; i++) {
                // inside of a distinct topic or group, the first partition is what exists
                int inner = isLarge ? shape.elements().number(i) : name.contains("topic") ? number : 0;
                boolean hasLongName = isLarge ? shape.elements() == Elements.LONG : isLong;
                if (i > 0 && shape.elements() == Elements.REPEATED) array[i] = array[0];
                else if (element instanceof Schema schema) array[i] = struct(schema, path, inner, hasLongName);
                else array[i] = primitive(name, element, path, inner, hasLongName);
            }
            return array;
        }

        private Object primitive(String name, Type type, String path, int number, boolean isLong) {
            int length = path.equals(shape.text()) ? size : 32;
            if (type.toString().endsWith("RECORDS")) {
                return path.equals(shape.text()) ? MemoryRecords.readableRecords(ByteBuffer.allocate(length)) : RECORDS;
            }
            if (isBytes(type)) return ByteBuffer.allocate(length);
            if (isText(type)) {
                var text = text(name, path, number);
                return isLong || path.equals(shape.text()) ? LargeRequest.longest(text) : text;
            }
            if (type.equals(Type.UUID)) return id(name, number);
            if (type.equals(Type.BOOLEAN)) return name.startsWith("include") || name.startsWith("allow");
            if (name.endsWith("producer_id") && api != ApiKeys.INIT_PRODUCER_ID)
                return state.get().producerId();
            if (type.equals(Type.FLOAT64)) return 1e6;
            int value = number(name, number);
            if (type.equals(Type.INT8)) return (byte) value;
            if (type.equals(Type.INT16)) return (short) value;
            if (type.equals(Type.INT64)) return (long) value;
            if (type.equals(Type.INT32) || type.equals(Type.UINT16)) return value;
            throw new AssertionError("unsupported type of " + path + ": " + type);
        }

        private Uuid id(String name, int number) {
            // these APIs take either a name or an id
            boolean isByName = (api == ApiKeys.METADATA || api == ApiKeys.DELETE_TOPICS) && !shape.hasNulls();
            if (!name.equals("topic_id") || isByName) return Uuid.ZERO_UUID;
            return state.get().topicId(number);
        }

        private String text(String name, String path, int number) {
            if (path.contains("configs.") || name.equals("configuration_keys")) {
                boolean isGroup = shape.resources() == 32;
                if (name.equals("value")) return "50000";
                return number > 0 ? "setting." + number : isGroup ? "consumer.session.timeout.ms" : "retention.ms";
            }
            if (name.startsWith("resource_name")) {
                if (!hasSettings()) return "protected-" + number;
                if (shape.resources() == 4) return Integer.toString(number + 1);
                return shape.resources() == 32 ? LargeState.group(number) : LargeState.topic(number);
            }
            if (GROUPS.contains(name)) return group(number);
            if (name.contains("transactional_id"))
                return LargeState.transactionalId(api == ApiKeys.INIT_PRODUCER_ID ? 1 : number);
            if (api == ApiKeys.CREATE_TOPICS && !shape.list().equals(".topics"))
                return "new-" + shape.list() + shape.elements() + shape.hasNulls();
            if (name.endsWith("principal_type")) return "User";
            if (name.startsWith("principal") && !name.endsWith("name")) return "User:" + LargeState.user(number);
            if (api.name.contains("Scram") || name.equals("entity_name")) return LargeState.user(number);
            if (path.endsWith("ops.key")) return number == 0 ? "producer_byte_rate" : "rate-" + number;
            return switch (name) {
                case "entity_type" -> "user";
                case "host", "host_filter" -> "*";
                case "member_id" -> api == ApiKeys.JOIN_GROUP || api.name.endsWith("Commit") ? "" : "member-" + number;
                case "subtopology_id", "process_id" -> Integer.toString(number);
                case "path" -> "/directory-" + number;
                default -> LargeState.topic(number);
            };
        }

        /// The large group of the kind that the API is for comes first.
        private String group(int number) {
            if (api.name.startsWith("Streams") || api == ApiKeys.JOIN_GROUP) return LargeState.group(number + 4);
            if (api == ApiKeys.DESCRIBE_GROUPS || api == ApiKeys.LEAVE_GROUP) return LargeState.group(number + 3);
            int first = api.name.contains("Share") ? 2 : api.name.startsWith("Consumer") ? 1 : 0;
            return LargeState.group(first + number);
        }

        private int number(String name, int number) {
            if (POSITIONS.contains(name))
                return name.equals("partitions") && shape.list().contains("topology") ? 1 : number;
            if (name.endsWith("max_bytes") || name.endsWith("limit")) return Integer.MAX_VALUE;
            if (name.endsWith("leader_epoch") || name.startsWith("generation_id")) return -1;
            return switch (name) {
                case "acks", "replica_id", "last_fetched_epoch", "timestamp", "duration_filter", "node_id" -> -1;
                case "producer_id", "producer_epoch" -> api == ApiKeys.INIT_PRODUCER_ID ? -1 : 0;
                case "member_epoch" -> api == ApiKeys.OFFSET_FETCH ? -1 : 0;
                case "timeout_ms", "transaction_timeout_ms", "session_timeout_ms" -> 6_000;
                case "rebalance_timeout_ms", "max_records", "batch_size" -> 100;
                case "resource_type", "resource_types" -> shape.resources();
                case "resource_type_filter", "count" -> 2;
                case "resource_pattern_type", "operation", "permission_type" -> 3;
                case "match_type" -> shape.hasNulls() ? 2 : 0;
                case "broker_ids", "replicas" -> number + 1;
                case "iterations" -> 4_096;
                case "broker_id", "controller_id", "voter_id" -> 99;
                case "num_partitions", "replication_factor" -> shape.list().contains("assignments") ? -1 : 1;
                case "pattern_type_filter", "mechanism", "endpoint_type", "acknowledge_types" -> 1;
                default -> 0;
            };
        }
    }

    /// Whether a request without this field asks for nothing.
    private static boolean isSubject(String name) {
        return SUBJECTS.contains(name);
    }

    /// Whether ordinary requests leave the field out, and it would end many requests early.
    private boolean isRare(String name) {
        // a static member joins with its first request
        if (api == ApiKeys.JOIN_GROUP) return false;
        return RARE.contains(name)
                || name.endsWith("_regex")
                || (name.equals("transactional_id") && api == ApiKeys.PRODUCE)
                || (name.equals("assignments") && api != ApiKeys.SYNC_GROUP)
                || (name.endsWith("filters") && api == ApiKeys.LIST_TRANSACTIONS)
                || (name.endsWith("filter") && api == ApiKeys.LIST_GROUPS)
                || name.startsWith("task_")
                || isEmptyAtJoin(name);
    }

    private boolean isEmptyAtJoin(String name) {
        return api.name.endsWith("GroupHeartbeat") && (name.equals("topic_partitions") || name.endsWith("_tasks"));
    }
}
