package io.millrace.http.rest.route;

import io.millrace.client.FieldNames;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Plan;
import java.io.IOException;
import java.util.Set;

/// The parameter `dry_run` of a route that runs a [Plan].
public final class DryRun {

    public static final Set<String> PARAMETERS = Set.of("dry_run");

    private DryRun() {}

    /// Runs the plan, and responds with `result`, and with the costs of a loss or of disorder. A dry run checks
    /// the plan, and responds with its costs and steps.
    public static RestResponse run(RestRequest request, Plan plan, Route result)
            throws Problem, IOException, InterruptedException {
        if (request.flag("dry_run", false)) return respond(request, plan);
        plan.check(request.kafka(), false);
        var costs = CostSurvey.of(request.kafka(), plan);
        plan.runChecked(request.kafka());
        var response = result.handle(request);
        return costs.hasLoss() || costs.has(Cost.Kind.ORDER) ? response.with(costs) : response;
    }

    /// The response to a dry run.
    public static RestResponse respond(RestRequest request, Plan plan) throws IOException, InterruptedException {
        plan.check(request.kafka());
        return RestResponse.ofTree(200, plan.toJson(FieldNames.SNAKE_CASE, CostSurvey.of(request.kafka(), plan)));
    }
}
