package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.model.filter.HeaderFilter;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Views in the image: they follow their source, and are no topics for anything but reading.
class TopicViewTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid EU = new Uuid(2, 2);

    private final TopicView view = new TopicView("eu", EU, ORDERS, filter("region = 'EU'"));
    private final ClusterImage image = ClusterImage.EMPTY.after(
            List.of(
                    new TopicCreated(ORDERS, "orders"),
                    new PartitionCreated(ORDERS, 0, PartitionState.ofReplicas(List.of(1))),
                    new ViewCreated(view)),
            1);

    static HeaderFilter filter(String text) {
        return assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse(text))
                .filter();
    }

    @Test
    void aViewHasThePartitionsOfItsSource() {
        var grown = image.after(List.of(new PartitionCreated(ORDERS, 1, PartitionState.ofReplicas(List.of(2)))), 2);
        var source = grown.topic("orders").orElseThrow();
        assertEquals(
                new Topic("eu", EU, source.partitions()),
                grown.readableTopic("eu").orElseThrow());
        assertEquals(grown.readableTopic("eu"), grown.readableTopic(EU));
        assertEquals(2, grown.readableTopics().size());
        assertEquals(ORDERS, grown.sourceId(EU));
        assertEquals(ORDERS, grown.sourceId(ORDERS));
    }

    @Test
    void aViewIsNoTopicWithLogs() {
        assertTrue(image.topic("eu").isEmpty());
        assertTrue(image.topic(EU).isEmpty());
        assertEquals(1, image.topics().size());
        var delta = image.deltaSince(ClusterImage.EMPTY);
        assertEquals(1, delta.created().size());
        assertEquals(List.of(view), delta.createdViews());
    }

    @Test
    void aViewIsDeletedAloneOrWithItsSource() {
        var alone = image.after(List.of(new ViewDeleted(EU)), 2);
        assertTrue(alone.readableTopic("eu").isEmpty());
        assertTrue(alone.topic("orders").isPresent());
        assertEquals(List.of(view), alone.deltaSince(image).deletedViews());

        var both = image.after(List.of(new TopicDeleted(ORDERS)), 2);
        assertTrue(both.views().isEmpty());
        assertEquals(List.of(view), both.deltaSince(image).deletedViews());
        assertEquals(both.hash(), ClusterImage.EMPTY.after(both.records(), 2).hash());
    }

    @Test
    void namesAreUniqueAmongTopicsAndViews() {
        var records = List.<MetadataRecord>of(new TopicCreated(new Uuid(3, 3), "eu"));
        assertThrows(IllegalArgumentException.class, () -> image.after(records, 2));
        var another = new TopicView("orders", new Uuid(3, 3), ORDERS, view.filter());
        assertThrows(IllegalArgumentException.class, () -> image.after(List.of(new ViewCreated(another)), 2));
    }
}
