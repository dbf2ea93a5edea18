package io.millrace.link.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessCheckTest {

    private final Acl ofTopic = denial(ResourceType.TOPIC, Acl.ANY_HOST);

    @Test
    void aDenialForARangeOfAddressesIsListedIfItIsCopied() {
        var theirs = List.of(denial(ResourceType.TOPIC, "10.0.0.0/8"), denial(ResourceType.TOPIC, "10.0.0.1"));

        assertEquals(1, AccessCheck.widenedDenials(theirs, List.of(ofTopic)).size());
        assertEquals(List.of(), AccessCheck.widenedDenials(theirs, List.of()));
    }

    @Test
    void aPrefixHidesNoSecondHandDenialOfAGroup() {
        var ofGroup = denial(ResourceType.GROUP, Acl.ANY_HOST);
        var copies = List.of(ofTopic, ofGroup);

        assertEquals(copies, AccessCheck.secondHandDenials(copies, "").toList());
        assertEquals(
                List.of(ofGroup), AccessCheck.secondHandDenials(copies, "east.").toList());
    }

    private static Acl denial(ResourceType type, String host) {
        return new Acl(ResourcePattern.of(type, "pii"), Acl.ANYONE, host, Operation.READ, Acl.Permission.DENY);
    }
}
