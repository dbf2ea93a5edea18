package io.millrace.broker;

import io.millrace.metadata.image.ClusterImage;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Estimates the heap for a response that lists the cluster's metadata, and so is large although its request is
/// small. The request is admitted with that memory.
final class ListingSize {

    /// The objects for a topic, a partition, an ACL or a user in a response, and their encoding.
    private static final long ENTRY_BYTES = 320;

    private ListingSize() {}

    /// 0 for a request whose response is in proportion to it, or whose handler reserves memory as it goes.
    static long heapBytes(ApiMessage request, ClusterImage image) {
        var access = image.accessControl();
        long entries = switch (request) {
            case MetadataRequestData metadata -> metadata.topics() == null ? partitions(image) : named(metadata, image);
            case DescribeLogDirsRequestData logDirs when logDirs.topics() == null -> partitions(image);
            case ElectLeadersRequestData election when election.topicPartitions() == null -> partitions(image);
            case ListPartitionReassignmentsRequestData _ ->
                image.partitionCounts().reassigning();
            case ListConfigResourcesRequestData _ ->
                image.topics().size() + image.configuredResources().size();
            case DescribeAclsRequestData acls
            when isBroad(acls.resourceNameFilter(), acls.principalFilter()) ->
                access.acls().byId().size();
            case DeleteAclsRequestData acls
            when acls.filters().stream()
                    .anyMatch(filter -> isBroad(filter.resourceNameFilter(), filter.principalFilter())) ->
                access.acls().byId().size();
            case DescribeClientQuotasRequestData _ -> access.quotas().size();
            case DescribeUserScramCredentialsRequestData _ ->
                access.scramCredentials().size();
            case DescribeDelegationTokenRequestData _ ->
                access.delegationTokens().size();
            default -> 0;
        };
        return entries * ENTRY_BYTES;
    }

    private static long partitions(ClusterImage image) {
        return (long) image.topics().size() + image.partitionCounts().all();
    }

    /// A topic that is named twice is listed once.
    private static long named(MetadataRequestData request, ClusterImage image) {
        long partitions = 0;
        for (var named : request.topics()) {
            var topic = named.name() == null || named.name().isEmpty()
                    ? image.readableTopic(named.topicId())
                    : image.readableTopic(named.name());
            if (topic.isPresent()) partitions += topic.get().partitions().size();
        }
        return Math.min(partitions, partitions(image));
    }

    private static boolean isBroad(@Nullable String resource, @Nullable String principal) {
        return resource == null && principal == null;
    }
}
