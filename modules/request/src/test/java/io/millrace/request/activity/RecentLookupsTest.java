package io.millrace.request.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionId;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.OffsetLookups;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecentLookupsTest {

    private static final PartitionId PARTITION = new PartitionId(new Uuid(1, 1), 0);
    private static final long END = 10;

    @ParameterizedTest
    @CsvSource({"0, 10, true, true", "0, 0, true, false", "0, 10, false, false", "10, 10, true, false"})
    void aLookupOfTheStartIsForgottenOnlyIfItsConnectionChoosesTheEnd(
            long start, long fetched, boolean isSameConnection, boolean isForgotten) {
        var lookups = new RecentLookups();
        var connection = new ConnectedClient();
        lookups.onLookup(PARTITION, ListOffsetsRequest.LATEST_TIMESTAMP, END, connection, 0);
        lookups.onLookup(PARTITION, ListOffsetsRequest.EARLIEST_TIMESTAMP, start, connection, 0);
        for (long offset : List.of(fetched, END))
            lookups.onFetch(PARTITION.topicId(), 0, offset, isSameConnection ? connection : new ConnectedClient());
        assertEquals(new OffsetLookups(END, 0, isForgotten ? ClientReport.NEVER : 0), lookups.of(PARTITION, 0));
    }
}
