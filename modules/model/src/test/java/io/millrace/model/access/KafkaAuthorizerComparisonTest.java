package io.millrace.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Seeds;
import io.millrace.model.access.Acl.Permission;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Makes the same decisions with random ACLs here and in Kafka's StandardAuthorizer.
class KafkaAuthorizerComparisonTest {

    private static final int CLUSTERS = 300;
    private static final int DECISIONS = 60;

    private static final List<ResourceType> TYPES = List.of(ResourceType.TOPIC, ResourceType.GROUP);
    private static final List<String> NAMES = List.of("a", "ab", "abc", "b", "ba", "*");
    private static final List<String> PRINCIPALS = List.of("User:anna", "User:bill", "User:*");
    private static final List<String> HOSTS = List.of("10.0.0.7", "10.0.0.8", "*");

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private Acl randomAcl() {
        return new Acl(
                new ResourcePattern(any(TYPES), any(NAMES), random.nextInt(3) == 0),
                any(PRINCIPALS),
                any(HOSTS),
                any(List.of(Operation.values())),
                random.nextInt(4) == 0 ? Permission.DENY : Permission.ALLOW);
    }

    private Map<Uuid, Acl> randomAcls() {
        var acls = new LinkedHashMap<Uuid, Acl>();
        int count = random.nextInt(12);
        for (int i = 0; i < count; i++) {
            var acl = randomAcl();
            if (!acls.containsValue(acl)) acls.put(new Uuid(1, i), acl);
        }
        return acls;
    }

    @Test
    void decisionsAreTheSame() throws UnknownHostException {
        for (int i = 0; i < CLUSTERS; i++) {
            var acls = randomAcls();
            boolean isOpen = random.nextBoolean();
            var rules = new AccessRules(Set.of("User:admin"), isOpen);
            var kafka = kafkaAuthorizer(acls, isOpen);
            for (int j = 0; j < DECISIONS; j++) {
                var client = new Client(any(List.of("User:anna", "User:bill", "User:admin")), any(HOSTS.subList(0, 2)));
                var operation = any(List.of(Operation.values()).subList(1, Operation.values().length));
                compare(AclSet.of(acls.values()), rules, kafka, client, operation);
            }
        }
    }

    private void compare(AclSet acls, AccessRules rules, StandardAuthorizer kafka, Client client, Operation operation)
            throws UnknownHostException {
        var type = any(TYPES);
        var name = any(List.of("a", "ab", "abc", "abcd", "b", "bb", "c"));
        var context = new Context(client);
        var resource = new org.apache.kafka.common.resource.ResourcePattern(kafka(type), name, PatternType.LITERAL);
        var action = new Action(kafka(operation), resource, 1, false, false);
        var what = "seed %d: %s, %s %s %s, %s".formatted(seed, client, operation, type, name, acls);
        assertEquals(
                kafka.authorize(context, List.of(action)).getFirst() == AuthorizationResult.ALLOWED,
                rules.decide(acls, client, operation, type, name).isAllowed(),
                what);
        // Kafka does not count permissions that include others here, and no request needs that
        if (operation == Operation.DESCRIBE || operation == Operation.DESCRIBE_CONFIGS) return;
        assertEquals(
                kafka.authorizeByResourceType(context, kafka(operation), kafka(type)) == AuthorizationResult.ALLOWED,
                rules.isAllowedForAny(acls, client, operation, type),
                "any: " + what);
    }

    @Test
    void filtersSelectTheSame() {
        for (int i = 0; i < CLUSTERS * DECISIONS; i++) {
            var acl = randomAcl();
            var wanted = randomAcl();
            var filter = new AclFilter(
                    maybe(wanted.resources().type()),
                    maybe(wanted.resources().name()),
                    any(List.of(AclFilter.Names.values())),
                    maybe(wanted.principal()),
                    maybe(wanted.host()),
                    maybe(wanted.operation()),
                    maybe(wanted.permission()));
            assertEquals(
                    kafka(filter).matches(kafka(acl)),
                    filter.matches(acl),
                    () -> "seed %d: %s, %s".formatted(seed, filter, acl));
        }
    }

    private <T> @Nullable T maybe(T value) {
        return random.nextInt(3) == 0 ? value : null;
    }

    private static StandardAuthorizer kafkaAuthorizer(Map<Uuid, Acl> acls, boolean isOpen) {
        var authorizer = new StandardAuthorizer();
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.configure(
                Map.of("super.users", "User:admin", "allow.everyone.if.no.acl.found", isOpen, "node.id", 1));
        acls.forEach((id, acl) -> authorizer.addAcl(id, StandardAcl.fromAclBinding(kafka(acl))));
        authorizer.completeInitialLoad();
        return authorizer;
    }

    private static AclBinding kafka(Acl acl) {
        var pattern = acl.resources();
        return new AclBinding(
                new org.apache.kafka.common.resource.ResourcePattern(
                        kafka(pattern.type()),
                        pattern.name(),
                        pattern.isPrefix() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        kafka(acl.operation()),
                        AclPermissionType.fromCode(acl.permission().code())));
    }

    private static AclBindingFilter kafka(AclFilter filter) {
        var type = filter.type();
        var operation = filter.operation();
        var permission = filter.permission();
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        type == null ? org.apache.kafka.common.resource.ResourceType.ANY : kafka(type),
                        filter.name(),
                        PatternType.fromCode(filter.names().code())),
                new AccessControlEntryFilter(
                        filter.principal(),
                        filter.host(),
                        operation == null ? AclOperation.ANY : kafka(operation),
                        permission == null ? AclPermissionType.ANY : AclPermissionType.fromCode(permission.code())));
    }

    private static org.apache.kafka.common.resource.ResourceType kafka(ResourceType type) {
        return org.apache.kafka.common.resource.ResourceType.fromCode(type.code());
    }

    private static AclOperation kafka(Operation operation) {
        var same = AclOperation.fromCode(operation.code());
        assertEquals(operation.name(), same.name());
        return same;
    }

    /// What Kafka's authorizer knows of a request.
    private record Context(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {

        Context(Client client) throws UnknownHostException {
            this(
                    new KafkaPrincipal("User", client.principal().substring("User:".length())),
                    InetAddress.getByName(client.host()));
        }

        @Override
        public String listenerName() {
            return "CLIENTS";
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.SASL_SSL;
        }

        @Override
        public int requestType() {
            return 0;
        }

        @Override
        public int requestVersion() {
            return 0;
        }

        @Override
        public String clientId() {
            return "app";
        }

        @Override
        public int correlationId() {
            return 0;
        }
    }
}
