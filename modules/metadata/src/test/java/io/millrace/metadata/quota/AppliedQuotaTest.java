package io.millrace.metadata.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.AppliedQuota.Sharers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AppliedQuotaTest {

    private static final QuotaType TYPE = QuotaType.PRODUCER_BYTE_RATE;
    private static final String ANY = QuotaEntity.DEFAULT;

    private final Map<QuotaEntity, Map<String, Double>> quotas = new LinkedHashMap<>();

    private void set(QuotaEntity entity, double limit) {
        quotas.put(entity, Map.of(TYPE.label(), limit));
    }

    private Optional<AppliedQuota> find(String user, String clientId) {
        return AppliedQuota.find(quotas, TYPE, user, clientId);
    }

    /// Sets the quotas in the reverse order of their precedence: each one applies instead of those before.
    @Test
    void theMostSpecificQuotaApplies() {
        assertEquals(Optional.empty(), find("ann", "app"));
        var each = new Sharers(TYPE, "ann", "app");
        var allOfUser = new Sharers(TYPE, "ann", null);
        var allOfClientId = new Sharers(TYPE, null, "app");
        var expected = new LinkedHashMap<QuotaEntity, Sharers>();
        expected.put(QuotaEntity.ofClient(null, ANY), allOfClientId);
        expected.put(QuotaEntity.ofClient(null, "app"), allOfClientId);
        expected.put(QuotaEntity.ofClient(ANY, null), allOfUser);
        expected.put(QuotaEntity.ofClient(ANY, ANY), each);
        expected.put(QuotaEntity.ofClient(ANY, "app"), each);
        expected.put(QuotaEntity.ofClient("ann", null), allOfUser);
        expected.put(QuotaEntity.ofClient("ann", ANY), each);
        expected.put(QuotaEntity.ofClient("ann", "app"), each);
        double limit = 1;
        for (var entry : expected.entrySet()) {
            set(entry.getKey(), limit);
            assertEquals(Optional.of(new AppliedQuota(entry.getValue(), limit)), find("ann", "app"));
            limit++;
        }
    }

    @Test
    void quotasOfOthersDoNotApply() {
        set(QuotaEntity.ofClient("bob", null), 1);
        set(QuotaEntity.ofClient(null, "other"), 2);
        set(QuotaEntity.ofClient("ann", "other"), 3);
        quotas.put(QuotaEntity.ofClient("ann", null), Map.of(QuotaType.CONSUMER_BYTE_RATE.label(), 4.0));
        assertEquals(Optional.empty(), find("ann", "app"));
    }

    /// Otherwise a client could get around the default by sending no id.
    @Test
    void aDefaultAppliesToClientsWithoutId() {
        set(QuotaEntity.ofClient(null, ANY), 5);
        assertEquals(Optional.of(new AppliedQuota(new Sharers(TYPE, null, ""), 5)), find("ann", ""));
    }
}
