package io.millrace.metadata.controller;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.record.ProducerIdRanges;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides the cluster-wide commands: creating the cluster, allocating producer ids, setting the voters, logging
/// the image hash.
final class ClusterRules {

    private static final int PRODUCER_IDS_PER_BLOCK = 1000;

    private ClusterRules() {}

    static ControllerResult create(ClusterImage image, CreateCluster command, long nowMs) {
        if (command.clusterId().isEmpty())
            return ControllerResult.refused(Errors.INVALID_REQUEST, "The cluster id is empty.");
        if (!image.clusterId().isEmpty())
            return ControllerResult.refused(
                    Errors.INVALID_REQUEST, "The cluster " + image.clusterId() + " was already created.");
        var level = new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number());
        var created = new ClusterCreated(command.clusterId());
        return ControllerResult.done(List.of(created, level, Forks.first(image.after(List.of(created), 0), nowMs)));
    }

    static ControllerResult allocateProducerIds(ClusterImage image, AllocateProducerIds command, long nowMs) {
        if (image.node(command.node()).isEmpty())
            return ControllerResult.responseOnly(NodeRules.notRegisteredError(command.node()));
        long first = image.properties().nextProducerId();
        var records = new ArrayList<MetadataRecord>();
        if (ProducerIdRanges.isShared(first) && image.level().includes(ClusterLevel.LINKS)) {
            if (first > 0) records.add(new SharedProducerIdsUsed(first));
            first = ProducerIdRanges.inOwnRange(image.clusterId(), first);
        }
        // without forks, only the clock tells that all disks have gone back in time
        if (!History.isRecorded(image) && !ProducerIdRanges.isShared(first)) {
            long elapsedIds = (long) SkippedEpochs.clockSeconds(nowMs) * PRODUCER_IDS_PER_BLOCK;
            first = Math.max(first, ProducerIdRanges.idAt(image.clusterId(), elapsedIds));
        }
        if (first > Long.MAX_VALUE - PRODUCER_IDS_PER_BLOCK)
            return ControllerResult.refused(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "Exhausted all producerIds as the next block's end producerId has exceeded the int64 type limit");
        records.add(new ProducerIdsAllocated(command.node(), first + PRODUCER_IDS_PER_BLOCK));
        return new ControllerResult(records, new ProducerIds(first, PRODUCER_IDS_PER_BLOCK));
    }

    static ControllerResult setVoters(ClusterImage image, SetVoters command) {
        var voters = command.voters();
        var unknown = voters.stream().filter(id -> image.node(id).isEmpty()).findFirst();
        if (unknown.isPresent()) return ControllerResult.responseOnly(NodeRules.notRegisteredError(unknown.get()));
        if (voters.size() % 2 == 0 || new HashSet<>(voters).size() < voters.size())
            return ControllerResult.refused(
                    Errors.INVALID_REQUEST, "The voters must be an odd number of different nodes, not " + voters);
        if (voters.equals(image.properties().voters())) return ControllerResult.responseOnly(new Done());
        return new ControllerResult(List.of(new VotersChanged(voters)), new Done());
    }

    static ControllerResult hashImage(ClusterImage image) {
        return new ControllerResult(List.of(new ImageHashed(image.hash())), new Done());
    }
}
