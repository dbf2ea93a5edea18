package io.millrace.http.schemas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.access.AuditTrail;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditedRequestTest implements AuditTrail {

    private final SchemasInMemory topic = new SchemasInMemory();
    private final SchemaStore store = new SchemaStore(topic, topic, "1.0", () -> true);
    private final List<Boolean> allowed = new ArrayList<>();
    private String refusal = "";

    @Override
    public void log(AuditTrail.Entry entry) {
        allowed.add(entry.isAllowed());
    }

    @Override
    public String refusal() {
        return refusal;
    }

    @Test
    void aRegistrationIsLoggedUnlessItChangesNothing() throws InterruptedException {
        assertEquals(403, register((_, _) -> false));
        assertEquals(200, register(RegistryAccess.UNLIMITED));
        assertEquals(200, register(RegistryAccess.UNLIMITED));
        assertEquals(List.of(false, true), allowed);
    }

    @Test
    void aChangeThatCannotBeLoggedIsNotMade() throws InterruptedException {
        refusal = "nobody reads the log";
        assertEquals(503, register(RegistryAccess.UNLIMITED));
        assertInstanceOf(SchemaStore.Lookup.Missing.class, store.findSubject("a"));
    }

    private int register(RegistryAccess access) throws InterruptedException {
        var request = new RegistryRequest(
                "POST", "/subjects/a/versions", "", "application/json", "{\"schema\": \"\\\"int\\\"\"}");
        return new AuditedRequest(request, topic, this).handle(store, access).status();
    }
}
