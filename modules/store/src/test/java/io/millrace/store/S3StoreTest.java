package io.millrace.store;

import static io.millrace.model.Failure.Kind.REFUSED;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The contract of stores against three S3 servers.
class S3StoreTest {

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class OnServer extends ObjectStoreContract {

        private final S3Server.Kind kind;
        private S3Server server;
        private int prefixes;

        OnServer(S3Server.Kind kind) {
            this.kind = kind;
        }

        @BeforeAll
        void startServer(@TempDir Path directory) {
            server = new S3Server(kind, directory).start();
        }

        @AfterAll
        void stopServer() {
            server.close();
        }

        @Override
        StoreCalls openStore() {
            return server.open("test/" + ++prefixes);
        }

        @Test
        void aPrefixHidesTheObjectsOfALongerOne() {
            try (var first = server.open("a");
                    var second = server.open("ab")) {
                value(second.put("key", "text"));
                assertEquals(List.of(), first.listAll(""));
            }
        }

        @Test
        void aMissingBucketIsRefused() {
            try (var store = StoreCalls.open("s3://missing", server.settings(), STALL_LIMIT)) {
                assertFails(REFUSED, "there is no bucket missing at " + server.endpoint(), store.text("cluster", 100));
            }
        }

        @Test
        void wrongCredentialsAreToldApart() {
            assertRefusedWith("object.store.access.key.id", "does not know the access key");
            assertRefusedWith("object.store.secret.access.key", "the secret does not belong to the access key");
        }

        void assertRefusedWith(String wrongSetting, String message) {
            var settings = server.settings();
            settings.put(wrongSetting, "eu-west-1");
            try (var store = StoreCalls.open(S3Server.url("a"), settings, STALL_LIMIT)) {
                assertFails(REFUSED, message, store.text("cluster", 100));
            }
        }
    }

    @Nested
    class S3Proxy extends OnServer {
        S3Proxy() {
            super(S3Server.Kind.S3PROXY);
        }
    }

    @Nested
    @Tag("full")
    class Minio extends OnServer {
        Minio() {
            super(S3Server.Kind.MINIO);
        }

        @Test
        void aWrongRegionIsNamed() {
            assertRefusedWith("object.store.region", "is not in region eu-west-1: set object.store.region");
        }
    }

    @Nested
    @Tag("full")
    class SeaweedFs extends OnServer {
        SeaweedFs() {
            super(S3Server.Kind.SEAWEEDFS);
        }
    }
}
