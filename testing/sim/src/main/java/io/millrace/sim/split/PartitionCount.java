package io.millrace.sim.split;

import io.millrace.sim.client.RequestRouter;
import io.millrace.sim.client.SiteClient;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The number of partitions that a client has last got from any node, even if it is lower than the number before.
final class PartitionCount {

    private final SiteClient client;
    private int count;
    private boolean isRefreshing;

    PartitionCount(SiteClient client) {
        this.client = client;
        refresh();
    }

    /// 0 at first.
    int get() {
        return count;
    }

    void refresh() {
        if (!isRefreshing) client.kafka.loop().execute(this::askSoon);
        isRefreshing = true;
    }

    private void askSoon() {
        var request =
                new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(SplitSimulation.TOPIC)));
        client.kafka.schedule(
                20,
                () -> client.send(
                                new RequestRouter.AnyNode(),
                                request,
                                12,
                                (MetadataResponseData all) -> all.topics().find(SplitSimulation.TOPIC),
                                MetadataResponseTopic::errorCode)
                        .thenAccept(outcome -> {
                            isRefreshing = !outcome.isOk();
                            if (isRefreshing) askSoon();
                            else count = outcome.value().partitions().size();
                        }));
    }
}
