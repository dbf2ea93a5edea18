package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.DynamicTest;

/// One request, mostly an invalid one, with the error code that Kafka returns for it.
///
/// @param title   names the test
/// @param request sends the request on a new connection and returns the error code
record ErrorCase(String title, Errors expected, Request request) {

    @FunctionalInterface
    interface Request {
        short send(RawConnection rpc) throws Exception;
    }

    static ErrorCase of(String title, Errors expected, Request request) {
        return new ErrorCase(title, expected, request);
    }

    /// One test for each case.
    static Stream<DynamicTest> tests(BrokerProcess broker, List<ErrorCase> cases) {
        return cases.stream()
                .map(one -> DynamicTest.dynamicTest(one.title() + ": " + one.expected(), () -> {
                    try (var rpc = RawConnection.connect(broker)) {
                        assertEquals(
                                one.expected(), Errors.forCode(one.request().send(rpc)));
                    }
                }));
    }
}
