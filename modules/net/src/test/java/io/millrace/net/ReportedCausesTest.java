package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ReportedCausesTest {

    private static final InetAddress ANNA = InetAddress.ofLiteral("10.0.0.1");
    private static final InetAddress BILL = InetAddress.ofLiteral("10.0.0.2");

    private final ReportedCauses causes = new ReportedCauses();

    @Test
    void aCauseIsLoggedOncePerIntervalAndAddressWithTheNumberOfRepetitions() {
        assertEquals(OptionalLong.of(0), causes.add(ANNA, "no login", 5));
        assertEquals(OptionalLong.of(0), causes.add(BILL, "no login", 5));
        assertEquals(OptionalLong.of(0), causes.add(ANNA, "no TLS", 5));
        for (int i = 0; i < 3; i++) assertEquals(OptionalLong.empty(), causes.add(ANNA, "no login", 6));
        assertEquals(OptionalLong.of(3), causes.add(ANNA, "no login", 5 + ReportedCauses.REPEAT_NS));
        assertEquals(OptionalLong.empty(), causes.add(ANNA, "no login", 6 + ReportedCauses.REPEAT_NS));
    }

    @Test
    void theNumberOfCausesIsLimited() {
        assertEquals(OptionalLong.of(0), causes.add(ANNA, "oldest", 0));
        for (int i = 0; i < ReportedCauses.MAX_CAUSES; i++) causes.add(BILL, "cause " + i, 1);
        assertEquals(OptionalLong.of(0), causes.add(ANNA, "oldest", 2));
    }
}
