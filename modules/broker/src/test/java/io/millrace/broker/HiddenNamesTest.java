package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a client may not describe looks the same whether it exists or not. Otherwise clients could find out the
/// names of topics, groups and transactional ids.
class HiddenNamesTest {

    private static final Set<ResourceType> NAMED =
            Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

    private static final String MISSING = SampleRequest.NAME.replace('o', 'x');

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(
            value = ResourceType.class,
            names = {"TOPIC", "GROUP", "TRANSACTIONAL_ID"})
    void anExistingNameLooksLikeAMissingOne(ResourceType hidden) throws IOException {
        var different = new ArrayList<String>();
        try (var broker = new PopulatedBroker(directory, Set.of(hidden))) {
            for (var type : NAMED) if (type != hidden) broker.submit(allowEverything(type));
            for (var row : broker.table.rows()) {
                for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                    boolean isConcerned =
                            ApiRights.of(row.api(), version).stream().anyMatch(right -> right.type() == hidden);
                    if (!isConcerned) continue;
                    var existing = answer(broker, row.api(), version, SampleRequest.NAME);
                    var missing = answer(broker, row.api(), version, MISSING);
                    if (!existing.replace(SampleRequest.NAME, MISSING).equals(missing))
                        different.add(row.api() + " " + version);
                }
            }
        }
        assertEquals(List.of(), different);
    }

    private static CreateAcls allowEverything(ResourceType type) {
        var acl = new Acl(ResourcePattern.of(type, "*"), Acl.ANYONE, Acl.ANY_HOST, Operation.ALL, Permission.ALLOW);
        return new CreateAcls(List.of(new NewAcl(Uuid.randomUuid(), acl)));
    }

    private static String answer(PopulatedBroker broker, ApiKeys api, int version, String name) {
        var client = broker.logIn("anna");
        var request = SampleRequest.of(api, version, name, broker.fixture.batch(10));
        var response = broker.send(client, api, version, request).value();
        broker.disconnect(client);
        return new ResponseFrame(api, version, response).text();
    }
}
