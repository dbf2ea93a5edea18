package io.millrace.client;

import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A request with its version and the type of its response.
///
/// The methods `of` have the versions that this client speaks: as a rule, the last version that names topics. The
/// command line sends an earlier version to a node that lacks this version.
public record Call<R extends ApiMessage>(ApiMessage request, int version, Class<R> responseType) {

    public ApiKeys api() {
        return ApiKeys.forId(request.apiKey());
    }

    public Call<R> withVersion(int other) {
        return new Call<>(request, other, responseType);
    }

    public static Call<AddOffsetsToTxnResponseData> of(AddOffsetsToTxnRequestData request) {
        return new Call<>(request, 3, AddOffsetsToTxnResponseData.class);
    }

    public static Call<AddPartitionsToTxnResponseData> of(AddPartitionsToTxnRequestData request) {
        return new Call<>(request, 3, AddPartitionsToTxnResponseData.class);
    }

    public static Call<AlterClientQuotasResponseData> of(AlterClientQuotasRequestData request) {
        return new Call<>(request, 1, AlterClientQuotasResponseData.class);
    }

    public static Call<AlterPartitionReassignmentsResponseData> of(AlterPartitionReassignmentsRequestData request) {
        return new Call<>(request, 1, AlterPartitionReassignmentsResponseData.class);
    }

    public static Call<AlterShareGroupOffsetsResponseData> of(AlterShareGroupOffsetsRequestData request) {
        return new Call<>(request, 0, AlterShareGroupOffsetsResponseData.class);
    }

    public static Call<AlterUserScramCredentialsResponseData> of(AlterUserScramCredentialsRequestData request) {
        return new Call<>(request, 0, AlterUserScramCredentialsResponseData.class);
    }

    public static Call<ApiVersionsResponseData> of(ApiVersionsRequestData request) {
        return new Call<>(request, 4, ApiVersionsResponseData.class);
    }

    public static Call<ConsumerGroupDescribeResponseData> of(ConsumerGroupDescribeRequestData request) {
        return new Call<>(request, 0, ConsumerGroupDescribeResponseData.class);
    }

    public static Call<ConsumerGroupHeartbeatResponseData> of(ConsumerGroupHeartbeatRequestData request) {
        return new Call<>(request, 1, ConsumerGroupHeartbeatResponseData.class);
    }

    public static Call<CreateAclsResponseData> of(CreateAclsRequestData request) {
        return new Call<>(request, 3, CreateAclsResponseData.class);
    }

    public static Call<CreateDelegationTokenResponseData> of(CreateDelegationTokenRequestData request) {
        return new Call<>(request, 3, CreateDelegationTokenResponseData.class);
    }

    public static Call<CreatePartitionsResponseData> of(CreatePartitionsRequestData request) {
        return new Call<>(request, 3, CreatePartitionsResponseData.class);
    }

    public static Call<CreateTopicsResponseData> of(CreateTopicsRequestData request) {
        return new Call<>(request, 7, CreateTopicsResponseData.class);
    }

    public static Call<DeleteAclsResponseData> of(DeleteAclsRequestData request) {
        return new Call<>(request, 3, DeleteAclsResponseData.class);
    }

    public static Call<DeleteGroupsResponseData> of(DeleteGroupsRequestData request) {
        return new Call<>(request, 2, DeleteGroupsResponseData.class);
    }

    public static Call<DeleteRecordsResponseData> of(DeleteRecordsRequestData request) {
        return new Call<>(request, 2, DeleteRecordsResponseData.class);
    }

    public static Call<DeleteShareGroupOffsetsResponseData> of(DeleteShareGroupOffsetsRequestData request) {
        return new Call<>(request, 0, DeleteShareGroupOffsetsResponseData.class);
    }

    public static Call<DeleteTopicsResponseData> of(DeleteTopicsRequestData request) {
        return new Call<>(request, 6, DeleteTopicsResponseData.class);
    }

    public static Call<DescribeAclsResponseData> of(DescribeAclsRequestData request) {
        return new Call<>(request, 3, DescribeAclsResponseData.class);
    }

    public static Call<DescribeClientQuotasResponseData> of(DescribeClientQuotasRequestData request) {
        return new Call<>(request, 1, DescribeClientQuotasResponseData.class);
    }

    public static Call<DescribeClusterResponseData> of(DescribeClusterRequestData request) {
        return new Call<>(request, 2, DescribeClusterResponseData.class);
    }

    public static Call<DescribeConfigsResponseData> of(DescribeConfigsRequestData request) {
        return new Call<>(request, 4, DescribeConfigsResponseData.class);
    }

    public static Call<DescribeDelegationTokenResponseData> of(DescribeDelegationTokenRequestData request) {
        return new Call<>(request, 3, DescribeDelegationTokenResponseData.class);
    }

    public static Call<DescribeGroupsResponseData> of(DescribeGroupsRequestData request) {
        return new Call<>(request, 6, DescribeGroupsResponseData.class);
    }

    public static Call<DescribeLogDirsResponseData> of(DescribeLogDirsRequestData request) {
        return new Call<>(request, 4, DescribeLogDirsResponseData.class);
    }

    public static Call<DescribeProducersResponseData> of(DescribeProducersRequestData request) {
        return new Call<>(request, 0, DescribeProducersResponseData.class);
    }

    public static Call<DescribeQuorumResponseData> of(DescribeQuorumRequestData request) {
        return new Call<>(request, 1, DescribeQuorumResponseData.class);
    }

    public static Call<DescribeShareGroupOffsetsResponseData> of(DescribeShareGroupOffsetsRequestData request) {
        return new Call<>(request, 1, DescribeShareGroupOffsetsResponseData.class);
    }

    public static Call<DescribeTopicPartitionsResponseData> of(DescribeTopicPartitionsRequestData request) {
        return new Call<>(request, 0, DescribeTopicPartitionsResponseData.class);
    }

    public static Call<DescribeTransactionsResponseData> of(DescribeTransactionsRequestData request) {
        return new Call<>(request, 0, DescribeTransactionsResponseData.class);
    }

    public static Call<DescribeUserScramCredentialsResponseData> of(DescribeUserScramCredentialsRequestData request) {
        return new Call<>(request, 0, DescribeUserScramCredentialsResponseData.class);
    }

    public static Call<ElectLeadersResponseData> of(ElectLeadersRequestData request) {
        return new Call<>(request, 2, ElectLeadersResponseData.class);
    }

    public static Call<EndTxnResponseData> of(EndTxnRequestData request) {
        return new Call<>(request, 3, EndTxnResponseData.class);
    }

    public static Call<ExpireDelegationTokenResponseData> of(ExpireDelegationTokenRequestData request) {
        return new Call<>(request, 2, ExpireDelegationTokenResponseData.class);
    }

    public static Call<FetchResponseData> of(FetchRequestData request) {
        return new Call<>(request, 12, FetchResponseData.class);
    }

    public static Call<FindCoordinatorResponseData> of(FindCoordinatorRequestData request) {
        return new Call<>(request, 4, FindCoordinatorResponseData.class);
    }

    public static Call<IncrementalAlterConfigsResponseData> of(IncrementalAlterConfigsRequestData request) {
        return new Call<>(request, 1, IncrementalAlterConfigsResponseData.class);
    }

    public static Call<InitProducerIdResponseData> of(InitProducerIdRequestData request) {
        return new Call<>(request, 4, InitProducerIdResponseData.class);
    }

    public static Call<LeaveGroupResponseData> of(LeaveGroupRequestData request) {
        return new Call<>(request, 5, LeaveGroupResponseData.class);
    }

    public static Call<ListGroupsResponseData> of(ListGroupsRequestData request) {
        return new Call<>(request, 5, ListGroupsResponseData.class);
    }

    public static Call<ListOffsetsResponseData> of(ListOffsetsRequestData request) {
        return new Call<>(request, 7, ListOffsetsResponseData.class);
    }

    public static Call<ListPartitionReassignmentsResponseData> of(ListPartitionReassignmentsRequestData request) {
        return new Call<>(request, 0, ListPartitionReassignmentsResponseData.class);
    }

    public static Call<ListTransactionsResponseData> of(ListTransactionsRequestData request) {
        return new Call<>(request, 0, ListTransactionsResponseData.class);
    }

    public static Call<MetadataResponseData> of(MetadataRequestData request) {
        return new Call<>(request, 12, MetadataResponseData.class);
    }

    public static Call<OffsetCommitResponseData> of(OffsetCommitRequestData request) {
        return new Call<>(request, 9, OffsetCommitResponseData.class);
    }

    public static Call<OffsetDeleteResponseData> of(OffsetDeleteRequestData request) {
        return new Call<>(request, 0, OffsetDeleteResponseData.class);
    }

    public static Call<OffsetFetchResponseData> of(OffsetFetchRequestData request) {
        return new Call<>(request, 9, OffsetFetchResponseData.class);
    }

    public static Call<ProduceResponseData> of(ProduceRequestData request) {
        return new Call<>(request, 12, ProduceResponseData.class);
    }

    public static Call<RenewDelegationTokenResponseData> of(RenewDelegationTokenRequestData request) {
        return new Call<>(request, 2, RenewDelegationTokenResponseData.class);
    }

    public static Call<SaslAuthenticateResponseData> of(SaslAuthenticateRequestData request) {
        return new Call<>(request, 2, SaslAuthenticateResponseData.class);
    }

    public static Call<SaslHandshakeResponseData> of(SaslHandshakeRequestData request) {
        return new Call<>(request, 1, SaslHandshakeResponseData.class);
    }

    public static Call<ShareAcknowledgeResponseData> of(ShareAcknowledgeRequestData request) {
        return new Call<>(request, 2, ShareAcknowledgeResponseData.class);
    }

    public static Call<ShareFetchResponseData> of(ShareFetchRequestData request) {
        return new Call<>(request, 2, ShareFetchResponseData.class);
    }

    public static Call<ShareGroupDescribeResponseData> of(ShareGroupDescribeRequestData request) {
        return new Call<>(request, 1, ShareGroupDescribeResponseData.class);
    }

    public static Call<ShareGroupHeartbeatResponseData> of(ShareGroupHeartbeatRequestData request) {
        return new Call<>(request, 1, ShareGroupHeartbeatResponseData.class);
    }

    public static Call<StreamsGroupDescribeResponseData> of(StreamsGroupDescribeRequestData request) {
        return new Call<>(request, 1, StreamsGroupDescribeResponseData.class);
    }

    public static Call<TxnOffsetCommitResponseData> of(TxnOffsetCommitRequestData request) {
        return new Call<>(request, 3, TxnOffsetCommitResponseData.class);
    }

    public static Call<UnregisterBrokerResponseData> of(UnregisterBrokerRequestData request) {
        return new Call<>(request, 0, UnregisterBrokerResponseData.class);
    }

    public static Call<UpdateFeaturesResponseData> of(UpdateFeaturesRequestData request) {
        return new Call<>(request, 2, UpdateFeaturesResponseData.class);
    }

    public static Call<WriteTxnMarkersResponseData> of(WriteTxnMarkersRequestData request) {
        return new Call<>(request, 1, WriteTxnMarkersResponseData.class);
    }
}
