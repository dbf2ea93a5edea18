package io.millrace.coordinator.group.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.TestGroupConsumer;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The message of a refused heartbeat says what is wrong; the user of the client sees nothing else.
class ConsumerHeartbeatValidationTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @BeforeEach
    void load() {
        shard.submit(new GroupCommand.Loaded(TestClusterView.NOTHING.with("orders", 6)));
    }

    private void assertRefused(Errors code, String cause, TestGroupConsumer member) {
        if (!(shard.call(member::request) instanceof Refused(var actual, var reason))) {
            throw new AssertionError("accepted, in spite of: " + cause);
        }
        assertEquals(code, actual);
        assertTrue(reason != null && reason.contains(cause), reason);
    }

    private void assertRefused(Errors code, String cause, Consumer<TestGroupConsumer> mistake) {
        var member = new TestGroupConsumer("anna", "orders");
        mistake.accept(member);
        assertRefused(code, cause, member);
    }

    @Test
    void theInvalidFieldIsNamed() {
        assertRefused(Errors.INVALID_REQUEST, "InstanceId", TestGroupConsumer.staticMember("", "anna", "orders"));
        assertRefused(Errors.INVALID_REQUEST, "InstanceId", TestGroupConsumer.staticMember(" ", "anna", "orders"));
        assertRefused(Errors.INVALID_REQUEST, "RackId", member -> member.rack = "");
        assertRefused(Errors.INVALID_REQUEST, "MemberId", member -> member.memberId = " ");
        assertRefused(Errors.INVALID_REQUEST, "MemberEpoch is -3", member -> member.epoch = -3);
        assertRefused(Errors.INVALID_REQUEST, "RebalanceTimeoutMs", member -> member.needsFullHeartbeat = false);
        assertRefused(Errors.UNSUPPORTED_ASSIGNOR, "'best'", member -> member.assignor = "best");
        assertRefused(Errors.INVALID_REGULAR_EXPRESSION, "missing closing ]", member -> member.pattern = "[a");
    }

    @Test
    void theOtherMemberOrEpochIsNamed() {
        var first = TestGroupConsumer.staticMember("east", "anna", "orders");
        assertEquals(Errors.NONE, first.heartbeat(shard));
        assertRefused(
                Errors.UNRELEASED_INSTANCE_ID, "'anna'", TestGroupConsumer.staticMember("east", "bela", "orders"));
        assertRefused(Errors.UNKNOWN_MEMBER_ID, "'cleo'", member -> {
            member.memberId = "cleo";
            member.epoch = 1;
        });
        first.epoch = 7;
        assertRefused(Errors.FENCED_MEMBER_EPOCH, "epoch 7", first);
    }
}
