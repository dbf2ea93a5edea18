package io.millrace.client.share;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionId;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReceiptTest {

    private static final Receipt RECEIPT = new Receipt(new PartitionId(new Uuid(1, -2), 3), 1L << 40, new Uuid(-5, 6));

    @Test
    void theTextStandsInAUrlAndGivesTheReceiptAgain() {
        var text = RECEIPT.encode("jobs");
        assertEquals(text, URLEncoder.encode(text, UTF_8));
        assertEquals(Optional.of(RECEIPT), Receipt.decode("jobs", text));
    }

    @Test
    void theReceiptOfAnotherGroupIsRefused() {
        assertEquals(Optional.empty(), Receipt.decode("mails", RECEIPT.encode("jobs")));
    }

    @Test
    void aChangedOrCutTextIsRefused() {
        var text = RECEIPT.encode("jobs");
        for (int i = 0; i < text.length(); i++) {
            assertEquals(Optional.empty(), Receipt.decode("jobs", text.substring(0, i)));
            for (var other : List.of(text.charAt(i) == 'A' ? "B" : "A", "=", "\u00e4"))
                assertEquals(
                        Optional.empty(), Receipt.decode("jobs", text.substring(0, i) + other + text.substring(i + 1)));
        }
    }
}
