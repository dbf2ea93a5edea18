package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.GroupStateMachineHost.bytes;
import static io.millrace.coordinator.group.GroupStateMachineHost.memberRef;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse.Described;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.coordinator.group.state.GroupResponse.ListedGroup;
import io.millrace.coordinator.group.state.OpaqueBytes;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class GroupDescriptionsTest {

    private final GroupStateMachineHost shard = new GroupStateMachineHost();

    @Test
    void aStableGroupIsDescribedWithMemberMetadata() {
        var ids = shard.stableGroupOf(2);
        var described = shard.call(Described.class, GroupStateMachineHost.describe());
        assertEquals("Stable", described.state());
        assertEquals("consumer", described.protocolType());
        assertEquals("range", described.protocol());
        var member = described.members().getFirst();
        assertEquals(ids.getFirst(), member.memberId());
        assertEquals(new GroupCommand.Client("app", "/10.0.0.1"), member.client());
        assertEquals(bytes("says range"), member.metadata());
        assertEquals(bytes(ids.getFirst()), member.assignment());
    }

    @Test
    void memberMetadataIsLeftOutDuringARebalance() {
        var ids = shard.stableGroupOf(2);
        shard.call(GroupStateMachineHost.leave(memberRef(ids.get(1))));
        var described = shard.call(Described.class, GroupStateMachineHost.describe());
        assertEquals("PreparingRebalance", described.state());
        assertEquals("", described.protocol());
        assertEquals(OpaqueBytes.EMPTY, described.members().getFirst().metadata());
    }

    @Test
    void anUnknownGroupIsDead() {
        var described = shard.call(Described.class, GroupStateMachineHost.describe());
        assertEquals(
                new Described(
                        Errors.GROUP_ID_NOT_FOUND, GroupStateMachineHost.GROUP, "Dead", "", "", -1, "", List.of()),
                described);
    }

    @Test
    void groupsAreListedByStateAndType() {
        shard.stableGroupOf(1);
        var stable = List.of(new ListedGroup(GroupStateMachineHost.GROUP, "consumer", "Stable", "classic"));
        assertEquals(stable, list(Set.of(), Set.of()));
        assertEquals(stable, list(Set.of("sTable", "empty"), Set.of("Classic")));
        assertEquals(List.of(), list(Set.of("Empty"), Set.of()));
        assertEquals(List.of(), list(Set.of(), Set.of("share")));
        assertEquals(List.of(), list(Set.of("no such state"), Set.of()));
    }

    private List<ListedGroup> list(Set<String> states, Set<String> types) {
        return shard.call(Listed.class, token -> new GroupCommand.ListAll(token, states, types))
                .groups();
    }
}
