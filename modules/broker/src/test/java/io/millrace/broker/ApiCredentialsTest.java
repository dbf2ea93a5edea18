package io.millrace.broker;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.access.ResourceType;
import io.millrace.request.TestConnection;
import io.millrace.wire.MalformedRequestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends a request of every API in every version with each kind of credential. [ApiAccessTest] does it with each
/// combination of rights.
class ApiCredentialsTest {

    private enum Credential {
        NONE,
        WRONG,
        EXPIRED,
        /// Of a user without any right.
        WITHOUT_RIGHTS,
        /// Of an administrator.
        RIGHT
    }

    /// What a client can do before its login.
    private static final Set<ApiKeys> LOGIN =
            EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    /// The APIs whose sample requests reach a log, that of the metadata or of a partition.
    private static final Set<ApiKeys> WRITES = EnumSet.of(
            ApiKeys.PRODUCE,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.WRITE_TXN_MARKERS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.UNREGISTER_BROKER);

    private static final Set<ResourceType> ALL = EnumSet.allOf(ResourceType.class);

    @TempDir
    private Path directory;

    private static TestConnection connect(PopulatedBroker broker, Credential credential) {
        return switch (credential) {
            case NONE -> broker.connect();
            case WRONG -> broker.logIn("wrong");
            case EXPIRED -> {
                var client = broker.logIn("root");
                broker.fixture.clock.advance(PopulatedBroker.SESSION.toMillis() + 1);
                yield client;
            }
            case WITHOUT_RIGHTS -> broker.logIn("anna");
            case RIGHT -> broker.logIn("root");
        };
    }

    /// The error codes about logins and rights, or why the connection is closed.
    private static String outcome(PopulatedBroker broker, Credential credential, ApiKeys api, int version) {
        var client = connect(broker, credential);
        try {
            var request = SampleRequest.of(api, version, broker.fixture.batch(10));
            var response = broker.send(client, api, version, request);
            if (!response.isDone()) return "";
            var errors = new HashSet<>(new ResponseFrame(api, version, response.value()).errors());
            errors.retainAll(ApiRights.REFUSALS);
            return errors.stream().map(Errors::name).sorted().collect(joining(" "));
        } catch (MalformedRequestException e) {
            return String.valueOf(e.getMessage());
        } finally {
            broker.disconnect(client);
        }
    }

    private static String expected(Credential credential, ApiKeys api, int version) {
        if (LOGIN.contains(api)) return "";
        var needsLogin = "listener CLIENTS needs a login with SASL, and ";
        return switch (credential) {
            case NONE -> needsLogin + "the client has not logged in";
            case WRONG -> needsLogin + "the login has failed";
            case EXPIRED -> needsLogin + "the session of the client has expired";
            case WITHOUT_RIGHTS ->
                // these versions have no error code, and return nothing
                api == ApiKeys.DESCRIBE_LOG_DIRS && version < 3
                        ? ""
                        : ApiRights.of(api, version).stream()
                                .findFirst()
                                .map(right -> right.refusal().name())
                                .orElse("");
            case RIGHT -> "";
        };
    }

    @Test
    void onlyTheRightCredentialIsAccepted() throws IOException {
        var wrong = new ArrayList<String>();
        try (var broker = new PopulatedBroker(directory, ALL)) {
            var before = broker.state();
            for (var credential : Credential.values()) {
                if (credential == Credential.RIGHT)
                    assertEquals(before, broker.state(), "a request that was refused has changed something");
                for (var row : broker.table.rows()) {
                    for (int version = row.minVersion(); version <= row.maxVersion(); version++) {
                        var outcome = outcome(broker, credential, row.api(), version);
                        if (!outcome.equals(expected(credential, row.api(), version)))
                            wrong.add("%s, %s %d: %s".formatted(credential, row.api(), version, outcome));
                    }
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    /// So the other test notices a request that is refused too late.
    @Test
    void theRightCredentialChangesSomething() throws IOException {
        var writing = EnumSet.noneOf(ApiKeys.class);
        for (var api : WRITES) {
            try (var broker = new PopulatedBroker(Files.createDirectory(directory.resolve(api.name)), ALL)) {
                var before = broker.state();
                outcome(broker, Credential.RIGHT, api, api.latestVersion(false));
                if (!broker.state().equals(before)) writing.add(api);
            }
        }
        assertEquals(WRITES, writing);
    }
}
