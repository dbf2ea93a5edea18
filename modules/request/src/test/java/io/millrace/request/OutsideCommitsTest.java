package io.millrace.request;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.junit.jupiter.api.Test;

class OutsideCommitsTest {

    private final OutsideCommits commits = new OutsideCommits();

    @Test
    void onlyTheFirstCommitOfAConsumerForEachGroupMayBeAReset() {
        assertFalse(isProgress("billing", 5));
        assertTrue(isProgress("billing", 5));
        assertFalse(isProgress("search", 1));
        assertTrue(isProgress("billing", 9));
    }

    @Test
    void anOffsetThatGoesBackIsNoProgress() {
        assertFalse(isProgress("billing", 5));
        assertFalse(isProgress("billing", 4));
        assertTrue(isProgress("billing", 5));
    }

    @Test
    void noCommitOfAToolIsProgress() {
        commits.onGroupDescribed();
        assertFalse(isProgress("billing", 5));
        assertFalse(isProgress("billing", 9));
    }

    @Test
    void manyGroupsAreForgotten() {
        for (int i = 0; i < 100; i++) assertFalse(isProgress("group" + i, 5));
        assertFalse(isProgress("group0", 9));
    }

    private boolean isProgress(String group, long offset) {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(offset);
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName("orders")
                .setPartitions(List.of(partition));
        return commits.isProgress(
                new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)));
    }
}
