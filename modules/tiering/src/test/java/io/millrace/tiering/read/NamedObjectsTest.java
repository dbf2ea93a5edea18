package io.millrace.tiering.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.HeapSize;
import io.millrace.tiering.access.ObjectKeys;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NamedObjectsTest {

    private final StoredPartition partition = new StoredPartition(10, 32);
    private final StoredObjects stored = partition.stored();

    private NamedObjects listed(long startOffset) {
        var named = StoredPartition.value(NamedObjects.read(stored, partition.manifest(), startOffset))
                .orElseThrow();
        partition.sizes().forEach(named::onListed);
        return named;
    }

    @Test
    void aComparisonWithTheStoreKeepsLittleOfEachObject() {
        var named = listed(0);
        assertFalse(StoredPartition.value(named.hasMissing(stored)));
        assertEquals(2_560 + 8 + 1, named.ids().distinct().count());
        HeapSize.assertAtMost(2_560L * NamedObjects.BYTES_PER_OBJECT, HeapSize.of(named), named);
    }

    @Test
    void anObjectThatIsNotListedIsMissingUnlessItIsBeforeTheStart() {
        var object = partition.objects().get(700);
        partition.sizes().remove(object.id());
        assertTrue(StoredPartition.value(listed(object.offsets().end() - 1).hasMissing(stored)));
        assertFalse(StoredPartition.value(listed(object.offsets().end()).hasMissing(stored)));
    }

    @Test
    void anObjectThatIsTooShortIsMissing() {
        var object = partition.objects().get(700);
        partition.sizes().compute(object.id(), (id, _) -> partition.entry(id, object.sizeBytes() - 1));
        assertTrue(StoredPartition.value(listed(0).hasMissing(stored)));
    }

    @Test
    void nothingIsKnownIfAPageIsLost() {
        partition.store().objects.keySet().removeIf(ObjectKeys.Kind.PAGE::matches);
        assertEquals(Optional.empty(), StoredPartition.value(NamedObjects.read(stored, partition.manifest(), 0)));
    }
}
