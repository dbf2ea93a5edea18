package io.millrace.client.link;

import static io.millrace.client.operation.LinkOperation.LINK;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.Uncopied;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Sends an operator's requests about links to any node. Methods throw a [ClientException] if the cluster refuses.
public final class LinkRequests {

    /// After this time a promotion is rolled back, unless the operator gives another timeout.
    public static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(60);

    /// A node may wait 30 seconds for the source.
    private static final Duration TIMEOUT = Duration.ofSeconds(35);

    private final RequestSender kafka;

    public LinkRequests(RequestSender kafka) {
        this.kafka = kafka;
    }

    /// All links, ordered by name.
    public List<LinkStatus> list() throws IOException, InterruptedException {
        return send(new LinkRequest.Describe(null), LinkAnswer.Statuses.class).links();
    }

    public LinkStatus describe(String name) throws IOException, InterruptedException {
        return statusAfter(new LinkRequest.Describe(name));
    }

    /// Sends a request that is answered with the status of its link.
    public LinkStatus statusAfter(LinkRequest request) throws IOException, InterruptedException {
        var links = send(request, LinkAnswer.Statuses.class).links();
        if (links.isEmpty()) throw refused(Errors.RESOURCE_NOT_FOUND, "the link has been deleted");
        return links.getFirst();
    }

    /// Sends a request that is answered with a plan.
    public LinkAnswer.Plan plan(LinkRequest request) throws IOException, InterruptedException {
        return send(request, LinkAnswer.Plan.class);
    }

    public void delete(String name) throws IOException, InterruptedException {
        send(new LinkRequest.Delete(name), LinkAnswer.Done.class);
    }

    public LinkAnswer.Verified verify(LinkRequest.Verify step) throws IOException, InterruptedException {
        return send(step, LinkAnswer.Verified.class);
    }

    public List<Difference> check(String name) throws IOException, InterruptedException {
        return send(new LinkRequest.Check(name), LinkAnswer.Checked.class).differences();
    }

    List<Uncopied> findUncopied(LinkRequest.FindUncopied request) throws IOException, InterruptedException {
        return send(request, LinkAnswer.Left.class).uncopied();
    }

    /// The check that goes with another operation, which it must not fail: the node may run an older release.
    public List<Difference> checkIfPossible(LinkRequest.Check request) throws InterruptedException {
        try {
            return send(request, LinkAnswer.Checked.class).differences();
        } catch (IOException e) {
            return List.of(Difference.unknown("the link", String.valueOf(e.getMessage())));
        }
    }

    private <A extends LinkAnswer> A send(LinkRequest request, Class<A> expected)
            throws IOException, InterruptedException {
        int node = kafka.nodeId();
        var response = kafka.send(node, Call.of(LINK.request(request)), TIMEOUT);
        if (response.errorCode() != Errors.NONE.code())
            throw ClientException.refused(
                    Errors.forCode(response.errorCode()), Optional.ofNullable(response.errorMessage()), "links");
        var answer = LINK.readResponse(response)
                .orElseThrow(() ->
                        refused(Errors.UNSUPPORTED_VERSION, "node %d runs a release without links".formatted(node)));
        if (answer instanceof LinkAnswer.Failed(var code, var reason)) throw refused(code, reason);
        return expected.cast(answer);
    }

    private static ClientException refused(Errors code, String reason) {
        return ClientException.refused(code, Optional.of(reason), Subject.NONE);
    }
}
