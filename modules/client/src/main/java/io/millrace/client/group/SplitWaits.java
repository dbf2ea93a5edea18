package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.model.activity.SplitWaitReport;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.SplitWaitsField;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Asks the coordinator of a consumer group about its waits at splits.
public final class SplitWaits {

    private SplitWaits() {}

    /// In the topics that the user may describe.
    public static List<SplitWaitReport> of(RequestSender kafka, String group) throws IOException, InterruptedException {
        var request = PrivateTag.SPLIT_WAITS.add(new DescribeGroupsRequestData().setGroups(List.of(group)));
        var response = new CoordinatorRequests(group)
                .send(
                        kafka,
                        Call.of(request),
                        each -> Errors.forCode(each.groups().getFirst().errorCode()));
        return SplitWaitsField.read(response.groups().getFirst());
    }
}
