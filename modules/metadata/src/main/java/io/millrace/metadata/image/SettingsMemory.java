package io.millrace.metadata.image;

import io.millrace.model.access.Acl;
import java.util.Map;

/// Estimates the heap of what users store in the metadata besides partitions: settings, quotas, passwords and
/// ACLs. That includes three times their encoded size, which a snapshot takes while it is written.
public final class SettingsMemory {

    private static final int RESOURCE_BYTES = 100;
    private static final int SETTING_BYTES = 100;
    private static final int LIMIT_BYTES = 350;
    private static final int PASSWORD_BYTES = 700;
    private static final int ACL_BYTES = 400;
    private static final int SNAPSHOT_COPIES = 3;

    private SettingsMemory() {}

    /// The settings of a topic, a group or another resource; 0 if it has none.
    public static long ofSettings(String resource, Map<String, String> settings) {
        long bytes = settings.isEmpty() ? 0 : RESOURCE_BYTES;
        for (var setting : settings.entrySet())
            bytes += SETTING_BYTES + of(resource) + of(setting.getKey()) + of(setting.getValue());
        return bytes;
    }

    /// One limit of an entity.
    public static long ofLimit(QuotaEntity entity) {
        long bytes = LIMIT_BYTES;
        for (var name : entity.parts().values()) bytes += of(name);
        return bytes;
    }

    /// The password of a user for one mechanism.
    public static long ofPassword(ScramUser user, ScramCredential credential) {
        return PASSWORD_BYTES + of(user.name()) + of(credential.salt());
    }

    /// One ACL, with its entries in the indexes.
    public static long ofAcl(Acl acl) {
        return ACL_BYTES + of(acl.resources().name()) + of(acl.principal()) + of(acl.host());
    }

    private static long of(String text) {
        boolean isAscii = text.chars().allMatch(character -> character < 0x80);
        return (long) text.length() * (isAscii ? 1 + SNAPSHOT_COPIES : 2 + 3 * SNAPSHOT_COPIES);
    }
}
