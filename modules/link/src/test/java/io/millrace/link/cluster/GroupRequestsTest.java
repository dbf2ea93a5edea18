package io.millrace.link.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.link.connection.Call;
import io.millrace.model.Result;
import io.millrace.model.Task;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class GroupRequestsTest {

    /// A cluster whose only group is the streams group `app`.
    private record StreamsSource(String state) implements Brokers {

        @Override
        public List<Integer> nodes() {
            return List.of(1);
        }

        @Override
        public <R extends ApiMessage> Task<R> send(int node, Call<R> call) {
            ApiMessage response = call.api() == ApiKeys.LIST_GROUPS
                    ? new ListGroupsResponseData()
                            .setGroups(List.of(new ListedGroup()
                                    .setGroupId("app")
                                    .setGroupType("streams")
                                    .setGroupState(state)))
                    : new DescribeGroupsResponseData().setGroups(List.of(new DescribedGroup().setGroupState("Dead")));
            return Task.of(call.responseType().cast(response));
        }

        @Override
        public Task<Integer> coordinatorOf(String group) {
            return Task.of(1);
        }

        Result<Boolean> hasMembers(String name) {
            return GroupRequests.locate(this, name, false)
                    .then(group -> GroupRequests.hasMembers(this, group))
                    .result()
                    .value();
        }
    }

    @Test
    void membersAreFoundInAGroupThatIsNotClassicAndKnownOnlyByName() {
        assertEquals(new Result.Success<>(true), new StreamsSource("Stable").hasMembers("app"));
        assertEquals(new Result.Success<>(false), new StreamsSource("Empty").hasMembers("app"));
        assertEquals(new Result.Success<>(false), new StreamsSource("Stable").hasMembers("deleted"));
    }

    @Test
    void theListOfASourceThatDoesNotNameItsCoordinatorsIsAccepted() {
        assertEquals(
                new Result.Success<>(1),
                GroupRequests.listAll(new StreamsSource("Empty"))
                        .map(List::size)
                        .result()
                        .value());
    }
}
