package io.millrace.queue.sharestate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.coordinator.sharestate.InspectLogTask;
import io.millrace.coordinator.sharestate.ShareCommand.LogInspected;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.request.TestRequests;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ShareLogPrunerTest {

    /// Otherwise the groups that consume a view would lose their progress.
    @Test
    void theStateOfAViewIsKept() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        var view = new TopicView("orders.eu", new Uuid(1, 2), TestRequests.ORDERS, filter);
        var image = TestRequests.cluster().after(List.of(new ViewCreated(view)), 2);
        var pruner = new ShareLogPruner(TestRequests.shard(image), new PartitionId(new Uuid(3, 3), 0));
        var deleted = new Uuid(7, 7);
        var inspected = pruner.run(new InspectLogTask(Set.of(TestRequests.ORDERS, view.id(), deleted)));
        assertEquals(new LogInspected(0, Set.of(deleted)), inspected.value());
    }
}
