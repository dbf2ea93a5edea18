package io.millrace.client.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.activity.ClientError;
import io.millrace.model.metrics.ClientState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class BudgetCausesTest {

    private static String summary(ApiKeys api, Errors code, String message) {
        var error = new ClientError(new ClientError.Kind(api.name, code, "jobs", ""), message, 1, 0, false);
        return BudgetCauses.ofError(error).map(Cause::summary).orElse("");
    }

    @Test
    void aFullBudgetIsNamedAndOtherRefusalsAreNot() {
        var full = "The cluster's memory budget share_states is used up, so the group is refused.";
        assertEquals(full, summary(ApiKeys.SHARE_FETCH, Errors.POLICY_VIOLATION, ""));
        assertEquals(full, summary(ApiKeys.SHARE_FETCH, Errors.UNKNOWN_SERVER_ERROR, ClientState.SHARE_STATES_FULL));
        assertEquals("", summary(ApiKeys.SHARE_FETCH, Errors.UNKNOWN_SERVER_ERROR, ""));
        assertEquals("", summary(ApiKeys.PRODUCE, Errors.POLICY_VIOLATION, ""));
    }
}
