/// # http.rest: the REST API below `/api/v1`
///
/// Translates HTTP requests into Kafka requests. Each client has a `KafkaSession` with its own rights and quotas,
/// and the cluster answers as it would answer any Kafka client.
///
/// - Requests and responses: [RestApi], [RouteTable], [Route], [RestRequest], [RestResponse], [Problem]
/// - Their description: `openapi.json`, [ApiDescription]
/// - JSON: [RequestJson], [JsonOutput], [JsonText]
/// - Messages: [ProduceRoute], `NewMessage`, [MessageParser], `TopicProducer`, `MessageBatch`,
///   `IdempotentProducers`
/// - Reading: [ReadRoute], `MessageSource`, `TopicReader`, `NewRecords`, [MessageWriter], [EventStream]
/// - Searching: [SearchRoute], [MessageSearch], [MessageFilter], [RecordDecoder]
/// - Consumer groups: [GroupMembers], `GroupMember`, `Membership`, [GroupRoutes], [GroupOffsetRoutes],
///   [OffsetReset], `CoordinatorRequests`, `ShareGroupRequests`
/// - Dead letters: [DeadLetterRoutes], [RedriveRoute], [DeadLetterScan], `TransactionalProducer`
/// - Topics: [TopicRoutes], [TopicChangeRoutes], `TopicMetadata`, `Setting`, `PartitionSizes`
/// - Nodes: [ClusterRoutes], [ClusterChangeRoutes], `ClusterState`, `NodeStatus`, `ClusterProblem`, [QuorumRoute]
/// - Measurements of the nodes: [MetricsRoutes], [SampledMetrics], [NodeMetrics]
/// - Users: [UserRoutes], [AclRoutes]
/// - Browsers: [BrowserRequests]
/// - Access to the cluster: [KafkaSessions], `KafkaSession`, `NodeFetches`
///
/// Read [RestApi] first.
@NullMarked
package io.millrace.http.rest;

import org.jspecify.annotations.NullMarked;
