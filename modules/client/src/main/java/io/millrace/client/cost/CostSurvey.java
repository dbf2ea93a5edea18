package io.millrace.client.cost;

import io.millrace.client.RequestSender;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Plan;
import java.util.ArrayList;

/// Counts what a plan costs.
public final class CostSurvey {

    private CostSurvey() {}

    /// Never fails: what the cluster does not tell in time is unknown. Call it once for the whole plan.
    public static Costs of(RequestSender kafka, Plan plan) throws InterruptedException {
        var costs = new ArrayList<Cost>();
        for (var step : plan.steps())
            for (var effect : step.effects()) if (effect instanceof Effect.Known(var cost)) costs.add(cost);
        return new Costs(costs);
    }
}
