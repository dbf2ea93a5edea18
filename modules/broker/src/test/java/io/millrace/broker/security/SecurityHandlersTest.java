package io.millrace.broker.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.replica.Shards;
import io.millrace.request.ApiHandler;
import io.millrace.request.MemoryLog;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.TestRequests;
import io.millrace.request.login.TestUser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The error codes are those of Kafka 4.4.0 on a listener without security, in every version of each API.
class SecurityHandlersTest {

    private static <Q extends ApiMessage, A extends ApiMessage> A send(
            ApiHandler<Q, A> handler, int version, Q request) {
        return TestRequests.send(handler, version, request);
    }

    @Test
    void saslIsRefused() {
        for (int version = 0; version <= 1; version++) {
            var request = new SaslHandshakeRequestData().setMechanism("PLAIN");
            var response = send(SaslHandlers::handshake, version, request);
            assertEquals(Errors.ILLEGAL_SASL_STATE.code(), response.errorCode());
            assertEquals(List.of(), response.mechanisms());
        }
        for (int version = 0; version <= 2; version++) {
            var response = send(SaslHandlers::authenticate, version, new SaslAuthenticateRequestData());
            assertEquals(Errors.ILLEGAL_SASL_STATE.code(), response.errorCode());
        }
    }

    @Test
    void aclsAreDisabled() throws IOException {
        var quorum = MemoryLog.quorum();
        var shards = new Shards(List.of(TestRequests.shard(quorum.image())));
        var acls = new AclHandlers(
                AccessPolicy.DEFAULT,
                new LastAdministratorCheck(AccessPolicy.DEFAULT, TestRequests.configs(Map.of())),
                quorum,
                new MetadataBarrier(quorum, shards),
                Uuid::randomUuid);
        short disabled = Errors.SECURITY_DISABLED.code();
        var creations = List.of(new AclCreation(), new AclCreation());
        var filters = List.of(new DeleteAclsFilter());
        for (int version = 1; version <= 3; version++) {
            assertEquals(
                    disabled,
                    send(acls::describe, version, new DescribeAclsRequestData()).errorCode());
            assertEquals(
                    List.of(disabled, disabled),
                    send(acls::create, version, new CreateAclsRequestData().setCreations(creations)).results().stream()
                            .map(result -> result.errorCode())
                            .toList());
            assertEquals(
                    List.of(disabled),
                    send(acls::delete, version, new DeleteAclsRequestData().setFilters(filters))
                            .filterResults()
                            .stream()
                            .map(result -> result.errorCode())
                            .toList());
        }
    }

    @Test
    void usersAreDescribedWithoutTheirSecrets() {
        var image = ClusterImage.EMPTY.after(List.of(new TestUser("ada", "secret", "SCRAM-SHA-512").record()), 1);
        var context = TestRequests.of(0, TestRequests.shard(image));
        var described = new ScramCredentialsHandler()
                .handle(context, new DescribeUserScramCredentialsRequestData().setUsers(null))
                .value()
                .results()
                .getFirst();
        assertEquals("ada", described.user());
        var info = described.credentialInfos().getFirst();
        assertEquals(ScramMechanism.SCRAM_SHA_512.type(), info.mechanism());
        assertEquals(4096, info.iterations());
    }

    @Test
    void noUserHasScramCredentials() {
        assertEquals(Map.of(), scramCodes(null));
        assertEquals(
                Map.of("ada", Errors.DUPLICATE_RESOURCE, "bob", Errors.RESOURCE_NOT_FOUND),
                scramCodes(List.of("ada", "bob", "ada")));
    }

    private static Map<String, Errors> scramCodes(@Nullable List<String> users) {
        var names = users == null
                ? null
                : users.stream().map(name -> new UserName().setName(name)).toList();
        var request = new DescribeUserScramCredentialsRequestData().setUsers(names);
        var codes = new TreeMap<String, Errors>();
        for (var result : send(new ScramCredentialsHandler(), 0, request).results()) {
            codes.put(result.user(), Errors.forCode(result.errorCode()));
        }
        return codes;
    }
}
