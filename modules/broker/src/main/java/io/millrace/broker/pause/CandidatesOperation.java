package io.millrace.broker.pause;

import io.millrace.model.activity.ChildFetches;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// The question of a [CandidateSurvey] to one node: to which of its groups may these fetches belong?
public final class CandidatesOperation
        extends PrivateOperation<
                ChildFetches, CandidatesOperation.Answer, ListGroupsRequestData, ListGroupsResponseData> {

    public static final CandidatesOperation CANDIDATE_GROUPS = new CandidatesOperation();

    /// @param coordinators the partitions of `__consumer_offsets` for which the node answers
    public record Answer(List<Integer> coordinators, List<ChildFetches.Candidate> candidates) {}

    private CandidatesOperation() {
        super(ApiKeys.LIST_GROUPS, PrivateTag.CANDIDATE_GROUPS);
    }

    @Override
    public ListGroupsRequestData request(ChildFetches fetches) {
        var out = new KafkaFieldWriter()
                .uuid(fetches.topicId())
                .compactString(fetches.clientId())
                .arrayLength(fetches.offsets().size());
        fetches.offsets().forEach((child, offset) -> out.varint(child).int64(offset));
        out.array(fetches.contested(), out::varint);
        // with this filter, an older release lists no group
        return tag().add(Utils.toArray(out.toBuffer()), new ListGroupsRequestData().setStatesFilter(List.of("Dead")));
    }

    @Override
    public ChildFetches readRequest(ListGroupsRequestData request, DecodedSize size) {
        var in = new KafkaFieldReader(contents(request), size);
        var fetches = new ChildFetches(in.uuid(), in.string(true), new TreeMap<>(), new TreeSet<>());
        for (int left = in.arrayLength(true); left > 0; left--)
            fetches.offsets().put(in.varint(), in.int64());
        fetches.contested().addAll(in.array(in::varint));
        return fetches;
    }

    @Override
    public ListGroupsResponseData response(ListGroupsRequestData request, Answer answer) {
        var out = new KafkaFieldWriter();
        out.array(answer.coordinators(), out::varint)
                .array(
                        answer.candidates(),
                        candidate -> out.compactString(candidate.group())
                                .array(candidate.addresses(), out::compactString)
                                .array(candidate.awaited(), out::varint));
        return tag().add(Utils.toArray(out.toBuffer()), new ListGroupsResponseData());
    }

    @Override
    public Optional<Answer> readResponse(ListGroupsResponseData response) {
        return tag().find(response)
                .map(KafkaFieldReader::new)
                .map(in -> new Answer(
                        in.array(in::varint),
                        in.array(() -> new ChildFetches.Candidate(
                                in.string(true),
                                in.array(() -> in.string(true)),
                                new TreeSet<>(in.array(in::varint))))));
    }

    @Override
    public ListGroupsResponseData refusal(ListGroupsRequestData request, Errors code, String reason) {
        return new ListGroupsResponseData().setErrorCode(code.code());
    }
}
