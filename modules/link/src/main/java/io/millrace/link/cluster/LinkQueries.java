package io.millrace.link.cluster;

import static io.millrace.link.query.LinkQueryOperation.LINK_QUERY;

import io.millrace.link.connection.Call;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Task;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Sends [LinkQuery]s.
public final class LinkQueries {

    /// Sends the request that carries a query.
    @FunctionalInterface
    public interface Sender {

        Task<ListPartitionReassignmentsResponseData> send(Call<ListPartitionReassignmentsResponseData> call);
    }

    private LinkQueries() {}

    public static <R extends LinkReport> Task<R> ask(Sender sender, LinkQuery query, Class<R> type) {
        var call = Call.of(LINK_QUERY.request(query), 0, 0, ListPartitionReassignmentsResponseData.class);
        return sender.send(call).then(response -> {
            if (response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code())
                return Task.failed("the link's user needs permission to describe the cluster at the source");
            var report = LINK_QUERY.readResponse(response).orElse(null);
            if (type.isInstance(report)) return Task.of(type.cast(report));
            return Task.failed(
                    report instanceof LinkReport.Failed(var reason)
                            ? reason
                            : "a node does not answer questions about links");
        });
    }

    /// Empty if the source is Kafka, or Millrace at a feature level without links.
    public static Task<Optional<LinkReport.Source>> describeSource(SourceCluster source, Uuid link) {
        var request = new ApiVersionsRequestData()
                .setClientSoftwareName("millrace-link")
                .setClientSoftwareVersion("1");
        return source.sendToAny(Call.of(request, 0, 3, ApiVersionsResponseData.class))
                .then(versions -> {
                    var level = versions.finalizedFeatures().find(ClusterLevel.FEATURE);
                    if (level == null || level.maxVersionLevel() < ClusterLevel.LINKS.number())
                        return Task.of(Optional.empty());
                    return ask(source::sendToAny, new LinkQuery.OfSource(link), LinkReport.Source.class)
                            .map(Optional::of);
                });
    }
}
