package io.millrace.store;

import static io.millrace.model.Failure.Kind.REFUSED;
import static io.millrace.model.Failure.Kind.UNAVAILABLE;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Failure;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The contract of stores with MinIO behind a proxy, with a private certificate authority, a versioned bucket and
/// a KMS key.
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CorporateStoreTest extends ObjectStoreContract {

    private S3Server server;
    private TunnelProxy proxy;
    private int prefixes;

    @BeforeAll
    void startServer(@TempDir Path directory) throws Exception {
        server = new S3Server(S3Server.Kind.MINIO, directory);
        issue("-subj /CN=authority -keyout ca.key -out ca.pem");
        issue("-subj /CN=store -keyout private.key -out public.crt -CA ca.pem -CAkey ca.key"
                + " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE");
        try (var client = server.start().client()) {
            client.putBucketVersioning(request -> request.bucket(S3Server.BUCKET)
                    .versioningConfiguration(versioning -> versioning.status("Enabled")));
        }
        proxy = new TunnelProxy(URI.create(server.endpoint()).getPort());
    }

    private void issue(String options) throws Exception {
        var openssl = new ProcessBuilder(("openssl req -x509 -newkey rsa:2048 -nodes " + options).split(" "))
                .directory(Files.createDirectories(server.certificates()).toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, openssl.waitFor(), output);
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
        proxy.close();
    }

    @Override
    StoreCalls openStore() {
        return open("test/" + ++prefixes, Map.of());
    }

    private StoreCalls open(String prefix, Map<String, String> changes) {
        var settings = server.settings();
        settings.put("object.store.proxy", proxy.url(TunnelProxy.LOGIN));
        settings.put(
                "object.store.ca.file", server.certificates().resolve("ca.pem").toString());
        settings.put("object.store.kms.key.id", S3Server.KMS_KEY);
        settings.putAll(changes);
        return StoreCalls.open(S3Server.url(prefix), settings, STALL_LIMIT);
    }

    @Test
    void aDeletedObjectIsGoneAndLeavesAnEncryptedVersion() {
        try (var store = open("versions", Map.of());
                var client = server.client()) {
            value(store.put("folder/key", "text"));
            value(store.delete("folder/key"));

            assertEquals(List.of(), store.listAll(""));
            var version = client.listObjectVersions(
                            request -> request.bucket(S3Server.BUCKET).prefix("versions/"))
                    .versions()
                    .getFirst();
            var head = client.headObject(request ->
                    request.bucket(S3Server.BUCKET).key(version.key()).versionId(version.versionId()));
            assertEquals("arn:aws:kms:" + S3Server.KMS_KEY, head.ssekmsKeyId());
        }
    }

    @Test
    void aWrongSettingIsNamed() {
        assertNamed(UNAVAILABLE, "object.store.ca.file", "");
        assertNamed(
                REFUSED,
                "object.store.ca.file",
                server.certificates().resolve("ca.key").toString());
        assertNamed(REFUSED, "object.store.kms.key.id", "other");
        assertNamed(REFUSED, "object.store.proxy", proxy.url("user:wrong"));
    }

    private void assertNamed(Failure.Kind kind, String setting, String wrongValue) {
        try (var store = open("wrong", Map.of(setting, wrongValue))) {
            assertFails(kind, setting, store.put("key", "text"));
        }
    }
}
