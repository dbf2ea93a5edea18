package io.millrace.node.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.ConfigKey;
import io.millrace.config.SettingRegistry;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.TokenIdsSet;
import io.millrace.metadata.image.TokenIds;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.SealedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// Encrypts the secret settings of nodes in a backup, and decrypts them for a restore. They are encrypted if the
/// backup has the id of a token.
public final class BackupSecrets {

    /// The metadata of a backup, without encrypted settings.
    ///
    /// @param report lines for the report of the restore, each with its line break
    record Opened(ClusterImage image, String report) {}

    private BackupSecrets() {}

    /// The metadata as a backup stores it.
    ///
    /// @param nonces generates a new random id on each call
    public static ClusterImage seal(ClusterImage image, ClusterKey key, Supplier<Uuid> nonces) {
        if (!image.level().includes(ClusterLevel.REPLACEABLE_TOKEN)) return image;
        var records = new ArrayList<MetadataRecord>(
                List.of(new TokenIdsSet(new TokenIds(key.id(), Uuid.ZERO_UUID, List.of()))));
        for (var secret : in(image)) {
            var sealed = SealedText.seal(key, purpose(secret), secret.value().getBytes(UTF_8), nonces.get());
            records.add(new ConfigSet(secret.resource(), secret.name(), sealed));
        }
        return image.after(records, image.index());
    }

    /// Leaves out the settings that the key does not decrypt.
    ///
    /// @param key of the new cluster; empty if that will generate one
    static Opened open(ClusterImage backup, Optional<ClusterKey> key) {
        var needed = backup.properties().tokenIds().current();
        if (needed.equals(Uuid.ZERO_UUID)) return new Opened(backup, "");
        var records = new ArrayList<MetadataRecord>();
        var lost = new ArrayList<String>();
        for (var secret : in(backup)) {
            var plain = key.flatMap(known -> SealedText.open(known, purpose(secret), secret.value()));
            records.add(
                    plain.isPresent()
                            ? new ConfigSet(secret.resource(), secret.name(), new String(plain.get(), UTF_8))
                            : new ConfigUnset(secret.resource(), secret.name()));
            if (plain.isEmpty() && secret.resource().equals(ConfigResource.ALL_BROKERS)) lost.add(secret.name());
        }
        var report = key.map(ClusterKey::id).equals(Optional.of(needed)) ? "" : describeOtherToken(backup, lost);
        return new Opened(backup.after(records, backup.index()), report);
    }

    private static String describeOtherToken(ClusterImage backup, List<String> lostSettings) {
        var line = "  this backup is from the time of the token with the id %s, which is not in MILLRACE_TOKEN\n"
                .formatted(backup.properties().tokenIds().current());
        if (lostSettings.isEmpty()) return line;
        return line + "  WARNING: without that token, these settings are not restored: "
                + String.join(", ", lostSettings) + "\n";
    }

    /// The settings of nodes in the metadata that are secrets.
    public static List<ConfigSet> in(ClusterImage image) {
        return image.configuredResources().stream()
                .filter(resource -> resource.kind() == ConfigResource.Kind.BROKER)
                .sorted()
                .flatMap(resource -> image.config(resource).entrySet().stream()
                        .map(setting -> new ConfigSet(resource, setting.getKey(), setting.getValue())))
                .filter(setting -> SettingRegistry.describedKey(setting.name()).type() == ConfigKey.Type.PASSWORD)
                .toList();
    }

    private static String purpose(ConfigSet secret) {
        return "setting " + secret.name();
    }
}
