package io.millrace.broker.pause;

import io.millrace.model.activity.ChildFetches;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.PrivateTag;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.utils.Utils;

/// A node's answer to a [CandidateSurvey], as a tagged field of ListGroups. The question has the same tag.
///
/// @param coordinators the partitions of `__consumer_offsets` for which it answers
record CandidatesField(List<Integer> coordinators, List<ChildFetches.Candidate> candidates) {

    static ListGroupsRequestData request(ChildFetches fetches) {
        var out = new KafkaFieldWriter()
                .uuid(fetches.topicId())
                .compactString(fetches.clientId())
                .arrayLength(fetches.offsets().size());
        fetches.offsets().forEach((child, offset) -> out.varint(child).int64(offset));
        out.array(fetches.contested(), out::varint);
        // with this filter, an older release lists no group
        return PrivateTag.CANDIDATE_GROUPS.add(
                Utils.toArray(out.toBuffer()), new ListGroupsRequestData().setStatesFilter(List.of("Dead")));
    }

    static Optional<ChildFetches> question(ListGroupsRequestData request) {
        return PrivateTag.CANDIDATE_GROUPS
                .find(request)
                .map(KafkaFieldReader::new)
                .map(in -> {
                    var fetches = new ChildFetches(in.uuid(), in.string(true), new TreeMap<>(), new TreeSet<>());
                    for (int left = in.arrayLength(true); left > 0; left--)
                        fetches.offsets().put(in.varint(), in.int64());
                    fetches.contested().addAll(in.array(in::varint));
                    return fetches;
                });
    }

    ListGroupsResponseData toResponse() {
        var out = new KafkaFieldWriter();
        out.array(coordinators, out::varint)
                .array(
                        candidates,
                        candidate -> out.compactString(candidate.group())
                                .array(candidate.addresses(), out::compactString)
                                .array(candidate.awaited(), out::varint));
        return PrivateTag.CANDIDATE_GROUPS.add(Utils.toArray(out.toBuffer()), new ListGroupsResponseData());
    }

    static Optional<CandidatesField> read(ListGroupsResponseData response) {
        return PrivateTag.CANDIDATE_GROUPS
                .find(response)
                .map(KafkaFieldReader::new)
                .map(in -> new CandidatesField(
                        in.array(in::varint),
                        in.array(() -> new ChildFetches.Candidate(
                                in.string(true),
                                in.array(() -> in.string(true)),
                                new TreeSet<>(in.array(in::varint))))));
    }
}
