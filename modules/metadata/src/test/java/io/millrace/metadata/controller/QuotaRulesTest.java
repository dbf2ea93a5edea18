package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.AccessCommand.SetExceededDiskQuotas;
import io.millrace.metadata.command.ControllerResponse.AlteredQuotas;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.QuotasAltered;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.DiskQuota;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaRulesTest {

    private static final String PRODUCE = "producer_byte_rate";
    private static final String FETCH = "consumer_byte_rate";
    private static final QuotaEntity ANN = QuotaEntity.ofClient("ann", null);
    private static final String DISK = "disk_bytes";
    private static final QuotaEntity ACME = prefix("acme.");
    private static final QuotaEntity ADDRESS = QuotaEntity.ofIp("10.0.0.7");

    private final TestController cluster = TestController.createWithNodes(1);

    private List<AlteredQuotas> alter(boolean validateOnly, QuotaChange... changes) {
        var response = cluster.execute(new AlterQuotas(List.of(changes), validateOnly));
        return assertInstanceOf(QuotasAltered.class, response).entities();
    }

    private static QuotaChange change(QuotaEntity entity, String name, @Nullable Double limit) {
        return new QuotaChange(entity, List.of(new QuotaEdit(name, limit)));
    }

    private void assertRefused(String message, QuotaChange change) {
        assertEquals(
                List.of(new AlteredQuotas(change.entity(), Errors.INVALID_REQUEST, message)), alter(false, change));
        assertEquals(Map.of(), cluster.image().accessControl().quotas());
    }

    private static QuotaEntity prefix(String prefix) {
        return QuotaEntity.ofTopicPrefix(prefix);
    }

    private static QuotaEntity entity(Map<String, String> parts) {
        return new QuotaEntity(new TreeMap<>(parts));
    }

    @Test
    void limitsAreSetAndRemoved() {
        var both = new QuotaChange(ANN, List.of(new QuotaEdit(PRODUCE, 100.0), new QuotaEdit(FETCH, 200.0)));
        var done = List.of(new AlteredQuotas(ANN, Errors.NONE, null));
        assertEquals(done, alter(true, both));
        assertEquals(Map.of(), cluster.image().accessControl().quotas(), "only validated");
        assertEquals(done, alter(false, both));
        assertEquals(
                Map.of(ANN, Map.of(PRODUCE, 100.0, FETCH, 200.0)),
                cluster.image().accessControl().quotas());
        assertEquals(done, alter(false, change(ANN, PRODUCE, null)));
        assertEquals(
                Map.of(ANN, Map.of(FETCH, 200.0)),
                cluster.image().accessControl().quotas());
        assertEquals(done, alter(false, change(ANN, FETCH, null)));
        assertEquals(Map.of(), cluster.image().accessControl().quotas());
    }

    @Test
    void aChangeWithoutEffectWritesNoRecord() {
        alter(false, change(ANN, PRODUCE, 100.0));
        var unchanged = new AlterQuotas(List.of(change(ANN, PRODUCE, 100.0), change(ADDRESS, FETCH, null)), false);
        assertTrue(cluster.decide(unchanged).records().isEmpty());
    }

    @Test
    void invalidChangesAreRefusedWithTheErrorOfKafka() {
        assertRefused("Invalid empty client quota entity", change(entity(Map.of()), PRODUCE, 1.0));
        assertRefused("Unhandled client quota entity type: group", change(entity(Map.of("group", "g")), PRODUCE, 1.0));
        assertRefused(
                "Invalid quota entity combination: IP cannot be combined with user or client-id",
                change(entity(Map.of("ip", "10.0.0.7", "user", "ann")), PRODUCE, 1.0));
        assertRefused("Invalid configuration key nope", change(ANN, "nope", 1.0));
        assertRefused("Invalid configuration key " + PRODUCE, change(ADDRESS, PRODUCE, 1.0));
        assertRefused(
                "Invalid configuration key connection_creation_rate", change(ANN, "connection_creation_rate", 1.0));
        assertRefused("Quota producer_byte_rate must be greater than 0", change(ANN, PRODUCE, 0.0));
        assertRefused(
                "Duplicate quota key " + PRODUCE,
                new QuotaChange(ANN, List.of(new QuotaEdit(PRODUCE, 1.0), new QuotaEdit(PRODUCE, 2.0))));
        assertRefused(
                "Invalid configuration key nope",
                new QuotaChange(ANN, List.of(new QuotaEdit(PRODUCE, 1.0), new QuotaEdit("nope", 2.0))));
    }

    @Test
    void anInvalidEntityDoesNotAffectOthers() {
        var results = alter(false, change(ANN, "nope", 1.0), change(ADDRESS, "connection_creation_rate", 5.0));
        assertEquals(
                List.of(Errors.INVALID_REQUEST, Errors.NONE),
                results.stream().map(AlteredQuotas::code).toList());
        assertEquals(
                Map.of(ADDRESS, Map.of("connection_creation_rate", 5.0)),
                cluster.image().accessControl().quotas());
    }

    private List<String> exceeded(String... prefixes) {
        assertInstanceOf(Done.class, cluster.execute(new SetExceededDiskQuotas(List.of(prefixes))));
        return List.copyOf(cluster.image().accessControl().exceededDiskQuotas().all());
    }

    @Test
    void diskQuotasAreForTopicPrefixes() {
        assertEquals(List.of(new AlteredQuotas(ACME, Errors.NONE, null)), alter(false, change(ACME, DISK, 5e10)));
        assertEquals(
                Map.of("acme.", 50_000_000_000L),
                DiskQuota.limits(cluster.image().accessControl()));
    }

    @Test
    void invalidDiskQuotasAreRefused() {
        assertRefused("Invalid configuration key " + DISK, change(ANN, DISK, 1.0));
        assertRefused("Invalid configuration key " + PRODUCE, change(ACME, PRODUCE, 1.0));
        for (double limit : new double[] {0, -1, 0.5, Double.NaN, Double.POSITIVE_INFINITY, 1e30})
            assertRefused("Quota disk_bytes must be a positive whole number of bytes", change(ACME, DISK, limit));
        assertRefused(
                "A topic prefix cannot be combined with other entity types",
                change(entity(Map.of("topic-prefix", "acme.", "user", "ann")), DISK, 1.0));
        assertRefused("A disk quota needs a topic prefix of its own", change(prefix(""), DISK, 1.0));
        assertRefused("No topic name can begin with 'a b'", change(prefix("a b"), DISK, 1.0));
    }

    @Test
    void onlyPrefixesWithAQuotaCanExceedIt() {
        alter(false, change(ACME, DISK, 100.0), change(prefix("b-"), DISK, 100.0));
        assertEquals(List.of("acme.", "b-"), exceeded("b-", "acme.", "other."));
        assertTrue(cluster.decide(new SetExceededDiskQuotas(List.of("acme.", "b-")))
                .records()
                .isEmpty());
        assertEquals(List.of("b-"), exceeded("b-"));
        alter(false, change(prefix("b-"), DISK, null));
        assertEquals(
                Set.of(), cluster.image().accessControl().exceededDiskQuotas().all(), "a quota that was removed");
    }

    @Test
    void diskQuotasNeedTheFeatureLevel() {
        var upgraded = TestController.withNodes(1);
        var level = new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number());
        upgraded.apply(List.of(level));
        var response =
                upgraded.execute(new AlterQuotas(List.of(change(ACME, DISK, 1.0), change(ANN, PRODUCE, 1.0)), false));
        var results = assertInstanceOf(QuotasAltered.class, response).entities();
        assertEquals(Errors.UNSUPPORTED_VERSION, results.getFirst().code());
        assertTrue(String.valueOf(results.getFirst().message()).contains("millrace cluster upgrade"));
        assertEquals(Errors.NONE, results.getLast().code());
    }

    @Test
    void quotasNeedTheFeatureLevel() {
        var upgraded = TestController.withNodes(1);
        var response = upgraded.execute(new AlterQuotas(List.of(change(ANN, PRODUCE, 1.0)), false));
        var refused = assertInstanceOf(Refused.class, response);
        assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
        assertTrue(refused.message().contains("millrace cluster upgrade"));
    }
}
