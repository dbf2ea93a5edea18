/// # metadata.image: the cluster metadata and its records
///
/// - Images: [ClusterImage] is the metadata at one index of the log, [ImageDelta] the difference between two
///   images
/// - Parts of an image: [Node], [Topic], [TopicView], [PartitionState], [ReplicaMove], [ClusterProperties],
///   [AccessControlImage]
/// - Upgrades: [ClusterLevel] decides which records may be written, [SupportedFeature] has the levels that Kafka's
///   tools see
/// - Records: [MetadataRecord] is one change, [MetadataRecordCodec] its encoding; [ImageMismatchException] reports
///   a diverged image
/// - Encoding: [ValueCodecs] has the values that records share with commands and responses. The codecs of records
///   are in this package because the hash of an image covers encoded records.
/// - Rules shared with other modules: [MinInSyncReplicas], [TopicNameRules]
@NullMarked
package io.millrace.metadata.image;

import org.jspecify.annotations.NullMarked;
