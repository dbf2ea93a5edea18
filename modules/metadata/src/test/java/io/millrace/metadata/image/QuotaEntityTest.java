package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class QuotaEntityTest {

    /// A snapshot sorts them: equal ones would become one quota.
    @Test
    void onlyEqualEntitiesHaveTheSamePlaceInTheOrder() {
        var entities = List.of(
                QuotaEntity.ofClient(null, "a"),
                QuotaEntity.ofClient("b", "a"),
                QuotaEntity.ofClient(null, "a, user=b"),
                QuotaEntity.ofClient("a", null));
        assertEquals(entities, List.copyOf(new TreeSet<>(entities)));
        assertEquals(0, QuotaEntity.ofClient("b", "a").compareTo(QuotaEntity.ofClient("b", "a")));
    }
}
