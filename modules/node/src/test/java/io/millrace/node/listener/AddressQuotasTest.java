package io.millrace.node.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.net.ConnectionRates;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AddressQuotasTest {

    private static final String RATE = "connection_creation_rate";

    /// The same address can be written in several ways.
    @Test
    void onlyQuotasOfAddressesLimitConnections() {
        assertEquals(new ConnectionRates.Limits(Map.of(), 0), AddressQuotas.limits(ClusterImage.EMPTY));
        var image = ClusterImage.EMPTY.after(
                List.of(
                        new QuotaSet(QuotaEntity.ofIp("2001:db8:0:0:0:0:0:7"), RATE, 5),
                        new QuotaSet(QuotaEntity.ofIp(QuotaEntity.DEFAULT), RATE, 6),
                        new QuotaSet(QuotaEntity.ofIp("fe80::1%of-another-node"), RATE, 8),
                        new QuotaSet(QuotaEntity.ofClient("ann", null), "producer_byte_rate", 7)),
                1);
        var address = InetAddress.ofLiteral("2001:db8::7");
        assertEquals(new ConnectionRates.Limits(Map.of(address, 5.0), 6), AddressQuotas.limits(image));
    }
}
