package io.millrace.client;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;

import io.millrace.wire.PrivateTag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// How the requests of one API, each about one object, become one request, and how its response is split. A part
/// of the response has only the result for its object. Immutable.
///
/// @param items   the list of the objects in a request
/// @param results the parts of a response, by the names of their objects
record BatchFormat<Q extends ApiMessage, I>(
        Class<Q> type,
        Function<Q, List<I>> items,
        Function<I, String> nameOf,
        Function<ApiMessage, Map<String, ApiMessage>> results) {

    /// What the requests of a batch have in common.
    private record Common(ApiMessage withoutItems, int version) {}

    /// Divides requests into the batches that [#combine] accepts.
    static <T> List<List<T>> group(List<T> requests, Function<T, Call<?>> callOf) {
        var batches = new ArrayList<List<T>>();
        var combined = new LinkedHashMap<Common, List<T>>();
        var byName = new HashMap<Map.Entry<Common, String>, Call<?>>();
        for (var request : requests) {
            var call = callOf.apply(request);
            var format = of(call);
            if (format == null || !format.accepts(call.request())) {
                batches.add(List.of(request));
                continue;
            }
            var common = new Common(format.withoutItems(call), call.version());
            // the results of different questions about one object could not be told apart
            var earlier = byName.putIfAbsent(Map.entry(common, format.nameIn(call)), call);
            if (earlier == null || earlier.equals(call))
                combined.computeIfAbsent(common, _ -> new ArrayList<>()).add(request);
            else batches.add(List.of(request));
        }
        batches.addAll(combined.values());
        return batches;
    }

    static Call<?> combine(List<Call<?>> batch) {
        var first = batch.getFirst();
        var format = of(first);
        return format == null || batch.size() == 1
                ? first
                : new Call<>(format.withItemsOf(batch), first.version(), first.responseType());
    }

    /// The response to each request of a batch.
    static List<ApiMessage> split(List<Call<?>> batch, ApiMessage response) throws UnansweredException {
        var format = of(batch.getFirst());
        if (format == null || batch.size() == 1) return List.of(response);
        var byName = format.results.apply(response);
        var parts = new ArrayList<ApiMessage>();
        for (var call : batch) {
            var part = byName.get(format.nameIn(call));
            if (part == null) throw new UnansweredException("the response leaves out " + format.nameIn(call));
            parts.add(part);
        }
        return parts;
    }

    /// Most tagged fields ask about a single object.
    private boolean accepts(ApiMessage request) {
        var objects = items.apply(type.cast(request));
        return objects != null
                && objects.size() == 1
                && (request.unknownTaggedFields().isEmpty()
                        || (PrivateTag.SPLITS.isIn(request)
                                && request.unknownTaggedFields().size() == 1)
                        || (request instanceof DescribeShareGroupOffsetsRequestData offsets
                                && DELIVERY_COUNTS.isIn(offsets)));
    }

    private I itemIn(Call<?> call) {
        return items.apply(type.cast(call.request())).getFirst();
    }

    private String nameIn(Call<?> call) {
        return nameOf.apply(itemIn(call));
    }

    private Q withoutItems(Call<?> call) {
        var copy = type.cast(call.request().duplicate());
        items.apply(copy).clear();
        copy.unknownTaggedFields().addAll(call.request().unknownTaggedFields());
        return copy;
    }

    private Q withItemsOf(List<Call<?>> batch) {
        var request = withoutItems(batch.getFirst());
        items.apply(request).addAll(batch.stream().map(this::itemIn).distinct().toList());
        return request;
    }

    /// Null if requests of that API are sent one by one.
    private static @Nullable BatchFormat<?, ?> of(Call<?> call) {
        return switch (call.api()) {
            case FIND_COORDINATOR ->
                new BatchFormat<>(
                        FindCoordinatorRequestData.class,
                        FindCoordinatorRequestData::coordinatorKeys,
                        key -> key,
                        byName(
                                FindCoordinatorResponseData.class,
                                FindCoordinatorResponseData::coordinators,
                                result -> result.key(),
                                result -> new FindCoordinatorResponseData().setCoordinators(List.of(result))));
            case METADATA ->
                new BatchFormat<>(
                        MetadataRequestData.class,
                        MetadataRequestData::topics,
                        topic -> topic.name(),
                        byName(
                                MetadataResponseData.class,
                                MetadataResponseData::topics,
                                result -> result.name(),
                                result -> new MetadataResponseData()
                                        .setTopics(new MetadataResponseTopicCollection(List.of(result.duplicate())))));
            case LIST_OFFSETS ->
                new BatchFormat<>(
                        ListOffsetsRequestData.class,
                        ListOffsetsRequestData::topics,
                        topic -> topic.name(),
                        byName(
                                ListOffsetsResponseData.class,
                                ListOffsetsResponseData::topics,
                                result -> result.name(),
                                result -> new ListOffsetsResponseData().setTopics(List.of(result))));
            case OFFSET_FETCH ->
                new BatchFormat<>(
                        OffsetFetchRequestData.class,
                        OffsetFetchRequestData::groups,
                        group -> group.groupId(),
                        byName(
                                OffsetFetchResponseData.class,
                                OffsetFetchResponseData::groups,
                                result -> result.groupId(),
                                result -> new OffsetFetchResponseData().setGroups(List.of(result))));
            case SHARE_GROUP_DESCRIBE ->
                new BatchFormat<>(
                        ShareGroupDescribeRequestData.class,
                        ShareGroupDescribeRequestData::groupIds,
                        id -> id,
                        byName(
                                ShareGroupDescribeResponseData.class,
                                ShareGroupDescribeResponseData::groups,
                                result -> result.groupId(),
                                result -> new ShareGroupDescribeResponseData().setGroups(List.of(result))));
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                new BatchFormat<>(
                        DescribeShareGroupOffsetsRequestData.class,
                        DescribeShareGroupOffsetsRequestData::groups,
                        group -> group.groupId(),
                        byName(
                                DescribeShareGroupOffsetsResponseData.class,
                                DescribeShareGroupOffsetsResponseData::groups,
                                result -> result.groupId(),
                                result -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(result))));
            case DESCRIBE_CONFIGS ->
                new BatchFormat<>(
                        DescribeConfigsRequestData.class,
                        DescribeConfigsRequestData::resources,
                        resource -> resource.resourceName(),
                        byName(
                                DescribeConfigsResponseData.class,
                                DescribeConfigsResponseData::results,
                                result -> result.resourceName(),
                                result -> new DescribeConfigsResponseData().setResults(List.of(result))));
            default -> null;
        };
    }

    private static <R, O> Function<ApiMessage, Map<String, ApiMessage>> byName(
            Class<R> type,
            Function<R, Collection<O>> results,
            Function<O, String> nameOf,
            Function<O, ApiMessage> responseWith) {
        return response -> results.apply(type.cast(response)).stream().collect(Collectors.toMap(nameOf, responseWith));
    }
}
