package io.millrace.link.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclSet;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AclTranslationTest {

    private static final List<String> NAMES = List.of("a", "ab", "abc", "b", "ba", "e.a", "e.ab", "_schemas");
    private static final List<String> PREFIXES = List.of("a", "ab", "b", "e.", "e", "_");
    private static final List<String> PATTERNS = List.of("*", "a*", "ab", "?b*", "b*", "*c");
    private static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);
    private static final List<Operation> OPERATIONS = List.of(Operation.READ, Operation.DESCRIBE, Operation.ALL);
    private static final AccessRules RULES = new AccessRules(Set.of(), false);
    private static final Client ANN = new Client("User:ann", "10.0.0.1");

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void noUserMayDoAnythingThatTheSourceRefuses() {
        for (int run = 0; run < 3_000; run++) {
            var spec = new LinkSpec(
                    "", patterns(), pick(List.of("", "e.")), patterns(), true, true, -1, 0, new TreeMap<>());
            var theirs = Stream.generate(this::acl).limit(random.nextInt(8)).toList();
            var copies = copies(spec);
            var own = new AclTranslation(spec, copies, copies.values()).translate(theirs, Set.of());
            Supplier<@Nullable String> input = () -> "%s, %s: %s became %s".formatted(spec, copies, theirs, own);
            for (var type : TYPES)
                for (var there : NAMES) {
                    boolean isTopic = type == ResourceType.TOPIC;
                    var here = isTopic ? copies.getOrDefault(there, spec.prefix() + there) : there;
                    if (isTopic && !copies.containsKey(there) && copies.containsValue(here)) continue;
                    boolean isCopied = isTopic
                            ? copies.containsKey(there) && here.equals(spec.prefix() + there)
                            : spec.groups().matches(there);
                    if (isCopied) assertEquals(allowed(theirs, type, there), allowed(own, type, here), input);
                    else assertTrue(allowed(theirs, type, there).containsAll(allowed(own, type, here)), input);
                }
        }
    }

    @Test
    void permissionsForFutureTopicsFollowUnlessTheyOpenALocalTopic() {
        var future = read("logs-", Acl.ANY_HOST, Acl.Permission.ALLOW);
        var translation = new AclTranslation(LinkSpec.of("", NamePatterns.ALL, ""), Map.of(), List.of("own.topic"));

        assertEquals(
                List.of(future),
                translation.translate(List.of(future, read("own.", Acl.ANY_HOST, Acl.Permission.ALLOW)), Set.of()));
    }

    @Test
    void denialsOfAnEarlierSourceAndForRangesOfAddressesHold() {
        var denial = read("pii.", "10.0.0.0/8", Acl.Permission.DENY);
        var own = new AclTranslation(LinkSpec.of("", NamePatterns.ALL, ""), Map.of("pii.a", "pii.a"), List.of())
                .translate(List.of(read("p", Acl.ANY_HOST, Acl.Permission.ALLOW), denial), Set.of(denial));

        assertEquals(List.of(Operation.DESCRIBE), allowed(own, ResourceType.TOPIC, "pii.a"));
    }

    private static Acl read(String prefix, String host, Acl.Permission permission) {
        return new Acl(
                ResourcePattern.startingWith(ResourceType.TOPIC, prefix),
                ANN.principal(),
                host,
                Operation.READ,
                permission);
    }

    private static List<Operation> allowed(List<Acl> acls, ResourceType type, String name) {
        var set = AclSet.of(acls);
        return Stream.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE)
                .filter(operation ->
                        RULES.decide(set, ANN, operation, type, name).isAllowed())
                .toList();
    }

    /// Some topics do not exist yet, and some have lost their prefix in a reversal.
    private Map<String, String> copies(LinkSpec spec) {
        var copies = new TreeMap<String, String>();
        for (var there : NAMES) {
            var here =
                    there.startsWith("_") ? there : there.startsWith("e.") ? there.substring(2) : spec.prefix() + there;
            if (random.nextBoolean() && !copies.containsValue(here)) copies.put(there, here);
        }
        return copies;
    }

    private NamePatterns patterns() {
        return new NamePatterns(List.of(pick(PATTERNS)), random.nextBoolean() ? List.of() : List.of(pick(PATTERNS)));
    }

    private Acl acl() {
        var type = pick(TYPES);
        var pattern = pick(List.of(
                ResourcePattern.of(type, "*"),
                ResourcePattern.of(type, pick(NAMES)),
                ResourcePattern.startingWith(type, pick(PREFIXES))));
        return new Acl(
                pattern,
                pick(List.of(ANN.principal(), Acl.ANYONE)),
                pick(List.of(ANN.host(), Acl.ANY_HOST)),
                pick(OPERATIONS),
                pick(List.of(Acl.Permission.values())));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
