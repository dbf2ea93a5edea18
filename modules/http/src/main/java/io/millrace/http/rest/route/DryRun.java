package io.millrace.http.rest.route;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Plan;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parameters `dry_run` and `allow_loss` of a route that runs a [Plan].
public final class DryRun {

    public static final String ALLOW_LOSS = "allow_loss";

    /// Those of a route that loses nothing.
    public static final Set<String> PARAMETERS = Set.of("dry_run");

    /// Those of a route that can lose something.
    public static final Set<String> LOSS_PARAMETERS = Set.of("dry_run", ALLOW_LOSS);

    private DryRun() {}

    /// Runs the plan, and responds with `result`, and with the costs of a loss or of disorder. A dry run checks
    /// the plan, and responds with its costs and steps.
    ///
    /// @throws Problem 409 if the request does not consent to a loss
    public static RestResponse run(RestRequest request, Plan plan, Route result)
            throws Problem, IOException, InterruptedException {
        return run(request, plan, Consent.none(), result);
    }

    /// The same for a request that names what it takes away, such as a `DELETE`, and so is its own consent.
    public static RestResponse runConfirmed(RestRequest request, Plan plan, Route result)
            throws Problem, IOException, InterruptedException {
        return run(request, plan, Consent.toChange(), result);
    }

    private static RestResponse run(RestRequest request, Plan plan, Consent implied, Route result)
            throws Problem, IOException, InterruptedException {
        if (request.flag("dry_run", false)) return respond(request, plan);
        var costs = confirm(request, plan, implied);
        runChecked(request, plan, costs);
        var response = result.handle(request);
        boolean areNotable = costs.hasLoss() || costs.has(Cost.Kind.ORDER) || costs.has(Cost.Kind.WRITES);
        return areNotable ? response.with(costs) : response;
    }

    /// A change that may delete records.
    public interface Deletion<T> {

        /// @param acceptsNoUndo whether it may be permanent, although the cluster has an object store
        T run(boolean acceptsNoUndo) throws IOException, InterruptedException;
    }

    /// Runs a plan after [#confirm]; see [#delete].
    public static void runChecked(RestRequest request, Plan plan, Costs confirmed)
            throws Problem, IOException, InterruptedException {
        delete(request, confirmed, acceptsNoUndo -> {
            (acceptsNoUndo ? plan : plan.ifUndoable()).runChecked(request.kafka());
            return plan;
        });
    }

    /// Runs a deletion after [#confirm], and returns its result.
    ///
    /// @param confirmed the costs to which the request has consented
    /// @throws Problem 409 with the consent that it needs, if the cluster finds only now that there is no undo
    public static <T> T delete(RestRequest request, Costs confirmed, Deletion<T> deletion)
            throws Problem, IOException, InterruptedException {
        var consent = parse(request.query().getOrDefault(ALLOW_LOSS, "false"));
        try {
            // a consent to a missing undo is for any topic and reason
            return deletion.run(consent.covers(Costs.of(Cost.ofMissingUndo("", ""))));
        } catch (ClientException e) {
            if (!(e.failure() instanceof Failure.NotUndoable refusal)) throw e;
            var costs = Stream.concat(
                    Stream.of(Cost.ofMissingUndo(refusal.topic(), refusal.reason())), confirmed.all().stream());
            throw Problem.of(refusal).withCosts(new Costs(costs.toList()), consent);
        }
    }

    /// Checks a plan that the route runs itself, and returns its costs.
    ///
    /// @param implied the consent of a request without `allow_loss`
    /// @throws Problem 409 if the request does not consent to a loss
    public static Costs confirm(RestRequest request, Plan plan, Consent implied)
            throws Problem, IOException, InterruptedException {
        plan.check(request.kafka(), false);
        var costs = CostSurvey.of(request.kafka(), plan);
        requireConsent(request, costs, implied);
        return costs;
    }

    /// Returns if the request consents to the losses among the costs.
    ///
    /// @param implied the consent of a request without `allow_loss`
    /// @throws Problem 409 otherwise
    public static void requireConsent(RestRequest request, Costs costs, Consent implied) throws Problem {
        var text = request.query().get(ALLOW_LOSS);
        var consent = text == null ? implied : parse(text);
        if (!consent.covers(costs)) throw Problem.withoutConsent(costs, consent);
    }

    private static Consent parse(String text) throws Problem {
        return switch (text) {
            case "true" -> Consent.toAnyLoss();
            case "false" -> Consent.none();
            default ->
                Consent.ToShown.parse(text)
                        .orElseThrow(() -> Problem.invalid(
                                "allow_loss is true, false, or the field consent of a response with costs", ""));
        };
    }

    /// The response to a dry run.
    public static RestResponse respond(RestRequest request, Plan plan) throws IOException, InterruptedException {
        plan.check(request.kafka());
        return RestResponse.ofTree(200, toJson(plan, CostSurvey.of(request.kafka(), plan)));
    }

    /// The fields of that response.
    public static Map<String, @Nullable Object> toJson(Plan plan, Costs costs) {
        var fields = plan.toJson(FieldNames.SNAKE_CASE, costs);
        fields.put("consent", Consent.none().plus(costs).toText());
        return fields;
    }
}
