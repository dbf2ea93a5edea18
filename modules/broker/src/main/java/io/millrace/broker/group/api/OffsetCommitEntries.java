package io.millrace.broker.group.api;

import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.metadata.image.Topic;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Collects the offsets of one commit request, and writes the coordinator's error code for each into the response.
/// Offsets of partitions that do not exist get their error at once and are not sent to the coordinator.
final class OffsetCommitEntries {

    /// Sets the error code of one partition in the response.
    @FunctionalInterface
    interface ErrorCodeSetter {
        void set(short code);
    }

    private final RequestContext context;
    private final boolean byId;
    private final StaleCommits stale;
    private final List<OffsetToCommit> offsets = new ArrayList<>();
    private final List<ErrorCodeSetter> errorCodeSetters = new ArrayList<>();

    /// @param byId whether the request identifies topics by id instead of name
    OffsetCommitEntries(RequestContext context, boolean byId, StaleCommits stale) {
        this.stale = stale;
        this.context = context;
        this.byId = byId;
    }

    /// The topic that the request identifies by its name, or else by its id.
    Optional<Topic> findTopic(String name, Uuid id) {
        return byId ? context.image().readableTopic(id) : context.image().readableTopic(name);
    }

    /// Whether an offset gets its result at once instead of being added; see [StaleCommits#resultOf].
    boolean dropIfStale(
            Optional<Topic> topic,
            int partition,
            int lastPartition,
            long offset,
            int leaderEpoch,
            ErrorCodeSetter setter) {
        var result =
                topic.isEmpty() ? null : stale.resultOf(topic.get(), partition, lastPartition, offset, leaderEpoch);
        if (result != null) setter.set(result.code());
        return result != null;
    }

    /// @param topic see [#findTopic]
    void add(
            Optional<Topic> topic,
            int partition,
            long offset,
            int leaderEpoch,
            @Nullable String metadata,
            ErrorCodeSetter setter) {
        if (topic.flatMap(existing -> existing.partition(partition)).isEmpty()) {
            boolean isIdUnknown = byId && topic.isEmpty();
            var code = isIdUnknown ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            setter.set(context.countError(code).code());
            return;
        }
        var existing = topic.get();

        int epoch = visibleEpoch(context, leaderEpoch);
        offsets.add(new OffsetToCommit(existing.name(), existing.id(), partition, offset, epoch, metadata));
        errorCodeSetters.add(setter);
    }

    /// Only nodes send and see [CommittedOffset#COPIED].
    static int visibleEpoch(RequestContext context, int leaderEpoch) {
        return ConnectionState.isNode(context.connection()) ? leaderEpoch : Math.max(leaderEpoch, -1);
    }

    /// The offsets to send to the coordinator.
    List<OffsetToCommit> offsets() {
        return offsets;
    }

    /// Writes the coordinator's error codes into the response.
    void complete(GroupResponse result) {
        switch (result) {
            case Committed committed -> {
                for (int i = 0; i < errorCodeSetters.size(); i++) {
                    errorCodeSetters
                            .get(i)
                            .set(context.countError(
                                            committed.partitions().get(i).code())
                                    .code());
                }
            }
            case Refused refused -> {
                short code = GroupErrorMapping.toClientCode(context, refused.code());
                errorCodeSetters.forEach(setter -> setter.set(code));
            }
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        }
    }
}
