package io.millrace.faults.soak;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Creates and deletes a user for each day, with a password, ACLs and a quota. Thread-safe.
final class DailyUsers {

    private final Admin admin;
    private final String password;

    DailyUsers(Admin admin, String password) {
        this.admin = admin;
        this.password = password;
    }

    static String name(int day) {
        return "user-" + day;
    }

    void create(int day) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        var upsertion = new UserScramCredentialUpsertion(name(day), credential, password);
        admin.alterUserScramCredentials(List.of(upsertion)).all().get();
        admin.createAcls(acls(day)).all().get();
        setQuota(day, 1e7);
    }

    void delete(int day) throws Exception {
        setQuota(day, null);
        admin.deleteAcls(acls(day).stream().map(AclBinding::toFilter).toList())
                .all()
                .get();
        var deletion = new UserScramCredentialDeletion(name(day), ScramMechanism.SCRAM_SHA_512);
        Visitors.change(admin.alterUserScramCredentials(List.of(deletion)).all(), ResourceNotFoundException.class);
    }

    private void setQuota(int day, @Nullable Double bytesPerSecond) throws Exception {
        var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name(day)));
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, List.of(rate))))
                .all()
                .get();
    }

    private static List<AclBinding> acls(int day) {
        var entry = new AccessControlEntry("User:" + name(day), "*", AclOperation.ALL, AclPermissionType.ALLOW);
        return Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .map(type -> new AclBinding(new ResourcePattern(type, "soak.", PatternType.PREFIXED), entry))
                .toList();
    }
}
