package io.millrace.http.rest.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.Failure;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

final class ProblemTest {

    private static String document(Errors code, String message) {
        var problem = Problem.of(code, Optional.of(message), Subject.topic("ordres"));
        return UTF_8.decode(RestResponse.problem(problem).body()).toString();
    }

    @Test
    void anUnknownTopicNamesTheListOfTopics() {
        var document = document(Errors.UNKNOWN_TOPIC_OR_PARTITION, "");
        assertTrue(document.contains("topic ordres: it does not exist"), document);
        assertTrue(document.contains("\"next\":\"GET /api/v1/topics lists the topics\""), document);
    }

    @Test
    void theCommandThatGrantsARightIsWhatToDo() {
        var right = new MissingRight("User:bob", Operation.DELETE, ResourceType.TOPIC, "ordres");
        var document = document(Errors.TOPIC_AUTHORIZATION_FAILED, right.message());
        assertTrue(
                document.contains(
                        "\"next\":\"an administrator grants it with: millrace acl allow bob delete topic ordres\""),
                document);
        assertFalse(document.contains("; an administrator"), document);
        var acl = """
                "missing_permission":{"principal":"User:bob","permission":"allow","operation":"delete",\
                "resource_type":"topic","resource_name":"ordres"}\
                """;
        assertTrue(document.contains(acl), document);
    }

    @Test
    void eachFailureOfTheClientHasItsStatus() {
        Map.<Failure, Integer>of(
                        new Failure.NoSuchPartition("orders", 1), 404,
                        new Failure.OffsetAfterEnd("orders", 0, 9, 3), 400,
                        new Failure.OtherKindOfGroup("billing"), 409,
                        new Failure.Fenced(), 409,
                        new Failure.TooManyWaiting(), 503,
                        new Failure.TooManyKeys(), 503,
                        new Failure.KeyReused(), 422,
                        new Failure.Unconfirmed("no response", false), 504)
                .forEach((failure, status) ->
                        assertEquals(status, Problem.of(failure).status(), failure.toString()));
    }

    /// Routes ask the failure, and clients see the status.
    @Test
    void theStatusOfAnErrorAgreesWithItsFailure() {
        for (var code : Errors.values()) {
            if (code == Errors.NONE) continue;
            var failure = new Failure.Refused(code, "topic orders");
            int status = Problem.of(failure).status();
            assertEquals(status == 503, failure.isTemporary(), code.name());
            assertEquals(status == 403, failure.isMissingRight(), code.name());
        }
    }
}
