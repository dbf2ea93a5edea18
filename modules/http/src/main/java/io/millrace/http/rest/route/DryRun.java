package io.millrace.http.rest.route;

import io.millrace.client.FieldNames;
import io.millrace.client.plan.Plan;
import java.io.IOException;
import java.util.Set;

/// The parameter `dry_run` of a route that runs a [Plan].
public final class DryRun {

    public static final Set<String> PARAMETERS = Set.of("dry_run");

    private DryRun() {}

    /// Runs the plan, and responds with `result`; in a dry run checks the plan, and responds with its steps.
    public static RestResponse run(RestRequest request, Plan plan, Route result)
            throws Problem, IOException, InterruptedException {
        if (request.flag("dry_run", false)) return respond(request, plan);
        plan.run(request.kafka());
        return result.handle(request);
    }

    /// The response to a dry run.
    public static RestResponse respond(RestRequest request, Plan plan) throws IOException, InterruptedException {
        plan.check(request.kafka());
        return RestResponse.ofTree(200, plan.toJson(FieldNames.SNAKE_CASE));
    }
}
