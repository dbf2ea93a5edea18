package io.millrace.broker.admin;

import io.millrace.link.LinkRuntime;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkQueryField;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.metadata.link.LinkCodec;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Answers the ListPartitionReassignments requests that have a [PrivateTag#LINK] or a [LinkQueryField], and passes
/// other requests on. The check of that API has required the right to describe the cluster. Whatever changes
/// something, or makes the node connect to another cluster, needs the right to alter it too.
public final class LinkHandler
        implements ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {

    private final ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> ordinary;
    private final LinkRuntime links;

    /// @param ordinary answers requests without these fields
    public LinkHandler(
            ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> ordinary,
            LinkRuntime links) {
        this.ordinary = ordinary;
        this.links = links;
    }

    @Override
    public Promise<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        Optional<LinkRequest> ofOperator;
        Optional<LinkQuery> ofNode;
        try {
            ofOperator = PrivateTag.LINK.find(request).map(LinkCodec::decodeRequest);
            ofNode = LinkQueryField.query(request);
        } catch (UnreadableRecordException e) {
            return Promise.completed(
                    response(context, new LinkAnswer.Failed(Errors.INVALID_REQUEST, String.valueOf(e.getMessage()))));
        }
        if (ofOperator.isPresent()) return answer(context, ofOperator.get()).map(answer -> response(context, answer));
        return ofNode.isPresent()
                ? answer(context, ofNode.get()).map(LinkQueryField::response)
                : ordinary.handle(context, request);
    }

    private Promise<LinkAnswer> answer(RequestContext context, LinkRequest request) {
        if (request instanceof LinkRequest.Describe || context.access().allowsInCluster(Operation.ALTER))
            return links.answer(context.shard(), request);
        return Promise.completed(new LinkAnswer.Failed(
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                "only administrators manage links: this needs permission to alter the cluster"));
    }

    private Promise<LinkReport> answer(RequestContext context, LinkQuery query) {
        var refusal = switch (query) {
            case LinkQuery.OfSource _ -> "";
            case LinkQuery.SetExports _ ->
                context.access().allowsInCluster(Operation.ALTER)
                        ? ""
                        : "to fence topics and to keep consumed records, the link's user needs permission to alter the cluster at the source";
            case LinkQuery.OfReplicas _, LinkQuery.OfFindings _ ->
                ConnectionState.isNode(context.connection()) ? "" : "only nodes may ask that";
        };
        if (refusal.isEmpty()) return links.answer(context.shard(), query);
        context.countError(Errors.CLUSTER_AUTHORIZATION_FAILED);
        return Promise.completed(new LinkReport.Failed(refusal));
    }

    private static ListPartitionReassignmentsResponseData response(RequestContext context, LinkAnswer answer) {
        if (answer instanceof LinkAnswer.Failed failed) context.countError(failed.code());
        return PrivateTag.LINK.add(LinkCodec.encode(answer), new ListPartitionReassignmentsResponseData());
    }
}
