package io.millrace.http.rest.link;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.link.LinkCosts;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.http.rest.route.RouteTable;
import io.millrace.model.access.Operation;
import io.millrace.model.link.LinkRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// `/api/v1/links`: what `millrace link` does. A cutover is answered with 202 when it has begun; the client then
/// follows it with `GET links/{link}`.
public final class LinkRoutes {

    private static final LinkDocuments DOCUMENTS = LinkDocuments.SNAKE_CASE;

    private static final Set<String> CONSENT = Set.of(DryRun.ALLOW_LOSS);

    private LinkRoutes() {}

    public static void addTo(RouteTable routes) {
        add(routes, "GET", "links", LinkRoutes::list);
        add(routes, "POST", "links", CONSENT, LinkRoutes::create);
        add(routes, "POST", "links/unfence", LinkRoutes::unfence);
        add(routes, "GET", "links/{link}", LinkRoutes::describe);
        add(routes, "PATCH", "links/{link}", LinkRoutes::alter);
        add(routes, "DELETE", "links/{link}", CONSENT, LinkRoutes::delete);
        add(routes, "POST", "links/{link}/pause", LinkRoutes::pause);
        add(routes, "POST", "links/{link}/resume", CONSENT, LinkRoutes::resume);
        add(routes, "POST", "links/{link}/forward", LinkRoutes::forward);
        add(routes, "POST", "links/{link}/promote", CONSENT, LinkRoutes::promote);
        add(routes, "POST", "links/{link}/failover", CONSENT, LinkRoutes::failover);
        add(routes, "POST", "links/{link}/reverse", LinkRoutes::reverse);
        add(routes, "POST", "links/{link}/check", LinkRoutes::check);
        add(routes, "POST", "links/{link}/verify", LinkRoutes::verify);
    }

    private static void add(RouteTable routes, String method, String path, Route route) {
        add(routes, method, path, Set.of(), route);
    }

    private static void add(RouteTable routes, String method, String path, Set<String> parameters, Route route) {
        routes.add(method, path, parameters, request -> {
            try {
                return route.handle(request);
            } catch (ClientException e) {
                throw problemOf(e.failure());
            }
        });
    }

    private static Problem problemOf(Failure failure) {
        if (!(failure instanceof Failure.Refused refused)) return Problem.of(failure);
        var detail = refused.detail();
        return switch (refused.code()) {
            case RESOURCE_NOT_FOUND ->
                Problem.of(404, "no such link or mirror", detail, "GET /api/v1/links lists the links");
            case DUPLICATE_RESOURCE -> Problem.of(409, "conflict", detail, "");
            case UNSUPPORTED_VERSION -> Problem.of(409, "cluster not upgraded", detail, "");
            case BROKER_NOT_AVAILABLE -> Problem.of(502, "source not usable", detail, "");
            default -> Problem.of(failure);
        };
    }

    private static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        return RestResponse.ofTree(200, DOCUMENTS.list(links(request).list()));
    }

    private static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(
                request,
                "name",
                "from",
                "source_config",
                "topics",
                "exclude",
                "groups",
                "exclude_groups",
                "schemas",
                "acls",
                "start_ms",
                "bytes_per_second",
                "bridge",
                "prefix",
                "dry_run");
        if (body.name.isEmpty()) throw Problem.invalid("name is missing", "");
        var creation = checked(() -> body.draft.create(body.name, body.isDryRun));
        if (!body.isDryRun) requireConsent(request, costs -> costs.ofCreation(creation));
        var plan = DOCUMENTS.plan(links(request).plan(creation), body.isDryRun);
        return RestResponse.ofTree(
                body.isDryRun ? 200 : 201, DOCUMENTS.with(plan, links(request).checkIfPossible(creation.check())));
    }

    private static RestResponse describe(RestRequest request) throws IOException, InterruptedException {
        return status(200, request, new LinkRequest.Describe(name(request)));
    }

    private static RestResponse alter(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(
                request,
                "from",
                "source_config",
                "topics",
                "exclude",
                "groups",
                "exclude_groups",
                "schemas",
                "acls",
                "start_ms",
                "bytes_per_second",
                "bridge");
        var current = links(request).describe(name(request));
        return status(200, request, checked(() -> body.draft.alter(current.name(), current.spec())));
    }

    private static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        requireConsent(request, costs -> costs.ofDeletion(name(request)));
        links(request).delete(name(request));
        return RestResponse.ofTree(200, Map.of("deleted", name(request)));
    }

    private static RestResponse pause(RestRequest request) throws Problem, IOException, InterruptedException {
        LinkBody.of(request);
        return status(200, request, new LinkRequest.Pause(name(request)));
    }

    private static RestResponse resume(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "topics", "repair");
        var costs = LinkCosts.ofRepair(name(request), body.repair);
        if (costs.hasLoss() && mayChangeLinks(request)) DryRun.requireConsent(request, costs, Consent.none());
        return status(200, request, new LinkRequest.Resume(name(request), body.draft.selectedTopics(), body.repair));
    }

    private static RestResponse forward(RestRequest request) throws Problem, IOException, InterruptedException {
        return status(200, request, new LinkRequest.Forward(name(request), LinkBody.of(request, "on").isOn));
    }

    private static RestResponse promote(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "topics", "timeout_ms");
        requireConsent(request, costs -> costs.ofPromotion(name(request), body.draft.selectedTopics()));
        var differences = links(request).checkIfPossible(new LinkRequest.Check(name(request)));
        var begun = links(request)
                .statusAfter(new LinkRequest.Promote(name(request), body.draft.selectedTopics(), body.timeoutMs));
        return RestResponse.ofTree(202, DOCUMENTS.with(DOCUMENTS.status(begun), differences));
    }

    private static RestResponse failover(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "topics");
        if (mayChangeLinks(request)) {
            var costs = LinkCosts.ofFailover(links(request).describe(name(request)), body.draft.selectedTopics());
            DryRun.requireConsent(request, costs, Consent.none());
        }
        return status(202, request, new LinkRequest.Failover(name(request), body.draft.selectedTopics()));
    }

    private static RestResponse reverse(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "from", "source_config", "topics", "dry_run");
        return plan(202, request, checked(() -> body.draft.reverse(name(request), body.isDryRun)), body.isDryRun);
    }

    private static RestResponse unfence(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "topics", "dry_run");
        if (body.draft.topics == null) throw Problem.invalid("topics is missing", "[\"*\"] selects all");
        return plan(200, request, new LinkRequest.Unfence(body.draft.selectedTopics(), body.isDryRun), body.isDryRun);
    }

    private static RestResponse check(RestRequest request) throws Problem, IOException, InterruptedException {
        LinkBody.of(request);
        return RestResponse.ofTree(200, DOCUMENTS.check(links(request).check(name(request))));
    }

    /// One step.
    private static RestResponse verify(RestRequest request) throws Problem, IOException, InterruptedException {
        var body = LinkBody.of(request, "topic", "partition", "offset");
        if (body.topic.isEmpty() || body.partition < 0) throw Problem.invalid("topic and partition are needed", "");
        var step =
                links(request).verify(new LinkRequest.Verify(name(request), body.topic, body.partition, body.offset));
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("next_offset", step.nextOffset())
                    .field("end_offset", step.endOffset())
                    .field("records", step.records())
                    .field("skipped", step.skipped())
                    .startArray("differences");
            step.differences().forEach(out::value);
            out.endArray().endObject();
        });
    }

    /// A user without this permission is not asked for consent: the cluster refuses the request, and audits that.
    private static boolean mayChangeLinks(RestRequest request) throws IOException, InterruptedException {
        return PermissionCheck.missing(request.kafka(), List.of(Permission.onCluster(Operation.ALTER)))
                .isEmpty();
    }

    @FunctionalInterface
    private interface Losses {

        Costs find(LinkCosts costs) throws IOException, InterruptedException;
    }

    /// Counting can take long if the source is gone, so it is left out if any loss is allowed.
    private static void requireConsent(RestRequest request, Losses losses)
            throws Problem, IOException, InterruptedException {
        if (request.option(DryRun.ALLOW_LOSS).filter("true"::equals).isEmpty())
            DryRun.requireConsent(request, losses.find(new LinkCosts(links(request))), Consent.toChange());
    }

    private static RestResponse status(int status, RestRequest request, LinkRequest wanted)
            throws IOException, InterruptedException {
        return RestResponse.ofTree(status, DOCUMENTS.status(links(request).statusAfter(wanted)));
    }

    private static RestResponse plan(int status, RestRequest request, LinkRequest wanted, boolean isDryRun)
            throws IOException, InterruptedException {
        return RestResponse.ofTree(
                isDryRun ? 200 : status, DOCUMENTS.plan(links(request).plan(wanted), isDryRun));
    }

    private static <R extends LinkRequest> R checked(Supplier<R> request) throws Problem {
        try {
            return request.get();
        } catch (IllegalArgumentException e) {
            throw Problem.invalid(String.valueOf(e.getMessage()), "");
        }
    }

    private static LinkRequests links(RestRequest request) {
        return new LinkRequests(request.kafka());
    }

    private static String name(RestRequest request) {
        return request.parameter("link");
    }
}
