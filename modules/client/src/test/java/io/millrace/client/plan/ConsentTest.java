package io.millrace.client.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.plan.Cost.Kind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConsentTest {

    private static Cost records(String topic, @Nullable Long count) {
        return new Cost(Kind.RECORDS, "topic " + topic, "will be deleted", count);
    }

    @Test
    void aLossMayDoubleButNeitherAppearNorBecomeUnknown() {
        var consent = Consent.none().plus(Costs.of(records("a", 100L)));

        assertTrue(consent.covers(Costs.of(records("a", 200L))));
        assertFalse(consent.covers(Costs.of(records("a", 201L))));
        assertFalse(consent.covers(Costs.of(records("a", null))));
        assertEquals(List.of(records("b", 1L)), consent.missing(Costs.of(records("a", 100L), records("b", 1L))));
    }

    @Test
    void anAcceptedLossOfUnknownSizeMayHaveAnySize() {
        assertTrue(Consent.none().plus(Costs.of(records("a", null))).covers(Costs.of(records("a", 1L << 60))));
    }

    @Test
    void wantingTheChangeIsNoConsentToWhatItDoesNotImply() {
        for (var kind : Kind.values()) {
            var costs = Costs.of(new Cost(kind, "topic a", "text", 1L));
            assertEquals(!costs.hasLoss(), Consent.none().covers(costs), kind::name);
            assertEquals(
                    kind != Kind.UNDO && kind != Kind.UNCOPIED,
                    Consent.toChange().covers(costs),
                    kind::name);
            assertTrue(Consent.toAnyLoss().covers(costs));
        }
    }

    @Test
    void aConsentSurvivesItsText() {
        for (var costs :
                List.of(Costs.of(), Costs.of(records("a.b~", 7L), new Cost(Kind.UNDO, "store", "down", null)))) {
            var consent = Consent.none().plus(costs);
            assertEquals(Optional.of(consent), Consent.ToShown.parse(consent.toText()));
        }
        for (var text : List.of("", "yes", "records.-1", "records.1~", "records.99999999999999999999"))
            assertEquals(Optional.empty(), Consent.ToShown.parse(text), text);
    }
}
