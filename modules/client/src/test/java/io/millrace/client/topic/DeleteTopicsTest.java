package io.millrace.client.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeleteTopicsTest implements RequestSender {

    private static final Uuid ID = new Uuid(7, 7);

    private final DescribeConfigsResult settings = new DescribeConfigsResult().setResourceName("orders");
    private Duration deletionTimeout = Duration.ZERO;
    private boolean isTimeoutChosen;
    private List<DeleteTopicState> requested = List.of();

    @ParameterizedTest
    @CsvSource({"NONE, false, 30", "NONE, true, 210", "TOPIC_AUTHORIZATION_FAILED, false, 210"})
    void aDeletionWaitsForTheLastUploadUnlessTheTopicIsKnownNotToBeTiered(Errors code, String isTiered, int seconds)
            throws Exception {
        settings.setErrorCode(code.code())
                .configs()
                .add(new DescribeConfigsResourceResult()
                        .setName("remote.storage.enable")
                        .setValue(isTiered)
                        .setConfigSource((byte) 1));

        new DeleteTopics(Map.of("orders", ID), false).run(this);

        assertEquals(Duration.ofSeconds(seconds), deletionTimeout);
    }

    @Test
    void aTimeoutThatTheUserHasChosenIsNotExtended() throws Exception {
        settings.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        isTimeoutChosen = true;

        new DeleteTopics(Map.of("orders", ID), false).run(this);

        assertEquals(timeout(), deletionTimeout);
    }

    @Test
    void theIdThatWasPlannedIsDeletedAndNotTheName() throws Exception {
        isTimeoutChosen = true;
        new DeleteTopics(Map.of("orders", ID), false).run(this);
        assertEquals(List.of(new DeleteTopicState().setName(null).setTopicId(ID)), requested);
    }

    @Override
    public boolean isTimeoutChosen() {
        return isTimeoutChosen;
    }

    @Override
    public int nodeId() {
        return 1;
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
        if (call.api() == ApiKeys.DESCRIBE_CONFIGS)
            return call.responseType().cast(new DescribeConfigsResponseData().setResults(List.of(settings)));
        deletionTimeout = timeout;
        requested = ((DeleteTopicsRequestData) call.request()).topics();
        var response = new DeleteTopicsResponseData();
        response.responses().add(new DeletableTopicResult().setName("orders"));
        return call.responseType().cast(response);
    }
}
