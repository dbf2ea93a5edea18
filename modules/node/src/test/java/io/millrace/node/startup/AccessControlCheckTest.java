package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.Listeners;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class AccessControlCheckTest {

    private static final String AUTHORIZER = "authorizer.class.name";

    private static final ClusterImage WITHOUT_ACLS = ClusterImage.EMPTY.after(
            List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number())), 1);

    private static final ClusterImage WITH_ACLS = WITHOUT_ACLS.after(
            List.of(new AclAdded(
                    Uuid.ONE_UUID,
                    new Acl(
                            ResourcePattern.of(ResourceType.TOPIC, "orders"),
                            "User:anna",
                            "*",
                            Operation.READ,
                            Acl.Permission.ALLOW))),
            2);

    private static String refusal(Map<String, String> settings, ClusterImage image) {
        return String.valueOf(
                assertThrows(StartupException.class, () -> AccessControlCheck.check(ConfigValues.of(settings), image))
                        .getMessage());
    }

    @Test
    void unusableSettingsMatterOnceTheClusterCanHaveAcls() {
        var other = Map.of(AUTHORIZER, "org.example.Authorizer");
        assertDoesNotThrow(() -> AccessControlCheck.check(ConfigValues.of(other), ClusterImage.EMPTY));
        assertTrue(refusal(other, WITHOUT_ACLS).contains("'org.example.Authorizer' cannot run here"));
        var withoutType =
                Map.of(AUTHORIZER, "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users", "anna");
        assertTrue(refusal(withoutType, WITHOUT_ACLS).contains("such as User:anna"));
        assertDoesNotThrow(
                () -> AccessControlCheck.check(ConfigValues.of(Map.of("super.users", "anna")), WITHOUT_ACLS));
    }

    @Test
    void aNodeDoesNotIgnoreTheAclsOfItsClusterByMistake() {
        assertTrue(refusal(Map.of(), WITH_ACLS).contains("the cluster has ACLs"));
        assertDoesNotThrow(() -> AccessControlCheck.check(ConfigValues.of(Map.of()), WITHOUT_ACLS));
        assertDoesNotThrow(() -> AccessControlCheck.check(ConfigValues.of(Map.of(AUTHORIZER, "")), WITH_ACLS));
    }

    /// `--insecure` opens all listeners, also of a cluster whose clients had to log in before.
    @Test
    void aClusterWithUsersIsNotOpenedSilently() {
        var user = new ScramUser("billing", "SCRAM-SHA-512");
        var bytes = new byte[32];
        var withUser =
                WITHOUT_ACLS.after(List.of(new ScramSet(user, ScramCredential.of(bytes, bytes, bytes, 8192))), 2);
        var settings = new HashMap<>(Map.of("listeners", "PLAINTEXT://10.0.0.1:9092", "insecure.ok", "true"));
        assertTrue(openListeners(settings, withUser).contains("PLAINTEXT://10.0.0.1:9092 without a login and do"));
        assertEquals("", openListeners(settings, WITHOUT_ACLS));
        settings.put("listeners", "PLAINTEXT://127.0.0.1:9092");
        assertEquals("", openListeners(settings, withUser));
    }

    private static String openListeners(Map<String, String> settings, ClusterImage image) {
        var values = ConfigValues.of(settings);
        return AccessControlCheck.openListeners(Listeners.of(values), values, image);
    }

    @Test
    void aClusterWithoutAnAdministratorIsNoticed() {
        var settings = new HashMap<>(Map.of(AUTHORIZER, "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
        assertTrue(AccessControlCheck.hasNoAdministrator(ConfigValues.of(settings), WITH_ACLS));
        var cluster = ResourcePattern.of(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        var anna = new Acl(cluster, "User:anna", "10.0.0.1", Operation.ALTER, Acl.Permission.ALLOW);
        var withAnna = WITH_ACLS.after(List.of(new AclAdded(new Uuid(1, 2), anna)), 3);
        assertFalse(AccessControlCheck.hasNoAdministrator(ConfigValues.of(settings), withAnna));
        settings.put("super.users", "User:admin");
        assertFalse(AccessControlCheck.hasNoAdministrator(ConfigValues.of(settings), WITH_ACLS));
        assertFalse(AccessControlCheck.hasNoAdministrator(ConfigValues.of(Map.of()), WITH_ACLS));
    }
}
