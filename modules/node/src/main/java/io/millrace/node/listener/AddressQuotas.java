package io.millrace.node.listener;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.PersistentTreeMap;
import io.millrace.net.ConnectionRates;
import io.millrace.net.Loop;
import io.millrace.node.startup.NodeConfig;
import io.millrace.quorum.Quorum;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The limits for new connections: `max.connection.creation.rate`, and the quotas of IP addresses in the cluster
/// metadata.
public final class AddressQuotas {

    private static final Logger LOG = LoggerFactory.getLogger(AddressQuotas.class);
    private static final String LIMIT = QuotaType.CONNECTION_CREATION_RATE.label();

    private AddressQuotas() {}

    /// Applies the limits, and each later change of them, on `loop`.
    ///
    /// @param settings the settings of this node as of an image
    public static void apply(
            Quorum quorum, Function<ClusterImage, ConfigValues> settings, ConnectionRates rates, Loop loop) {
        loop.execute(() -> applyAfter(-1, PersistentTreeMap.empty(), quorum, settings, rates, loop));
    }

    /// @param applied the quotas of the image at `index`
    private static void applyAfter(
            long index,
            PersistentTreeMap<QuotaEntity, Map<String, Double>> applied,
            Quorum quorum,
            Function<ClusterImage, ConfigValues> settings,
            ConnectionRates rates,
            Loop loop) {
        quorum.imageAfter(index, loop).thenAccept(image -> {
            var quotas = image.accessControl().quotas();
            try {
                rates.setTotal(NodeConfig.maxConnectionRate(settings.apply(image)));
                if (quotas.changedKeys(applied).stream()
                        .anyMatch(entity -> entity.parts().containsKey(QuotaEntity.IP))) rates.setLimits(limits(image));
            } finally {
                applyAfter(image.index(), quotas, quorum, settings, rates, loop); // also after a failure
            }
        });
    }

    static ConnectionRates.Limits limits(ClusterImage image) {
        var byAddress = new HashMap<InetAddress, Double>();
        double otherwise = 0;
        for (var quota : image.accessControl().quotasOfType(QuotaEntity.IP).toList()) {
            var address = quota.getKey().parts().get(QuotaEntity.IP);
            var limit = quota.getValue().get(LIMIT);
            if (address == null || limit == null) continue;
            if (address.equals(QuotaEntity.DEFAULT)) otherwise = limit;
            else put(byAddress, address, limit);
        }
        return new ConnectionRates.Limits(byAddress, otherwise);
    }

    private static void put(Map<InetAddress, Double> byAddress, String address, double limit) {
        try {
            byAddress.put(InetAddress.ofLiteral(address), limit);
        } catch (IllegalArgumentException e) {
            LOG.warn("the quota of IP address {} has no effect on this node: {}", address, e.getMessage());
        }
    }
}
