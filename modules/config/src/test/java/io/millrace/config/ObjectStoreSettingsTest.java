package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.startup.StartupConfig;
import io.millrace.config.startup.StartupConfigReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectStoreSettingsTest {

    @Test
    void aUrlNamesABucketWithAPrefixOrAFolder() {
        assertEquals(Optional.of(new ObjectStoreUrl.Bucket("records", "")), ObjectStoreUrl.parse("s3://records/"));
        assertEquals(
                Optional.of(new ObjectStoreUrl.Bucket("records", "a/b/")), ObjectStoreUrl.parse("s3://records/a/b"));
        assertEquals(
                "s3://records/a/b",
                ObjectStoreUrl.parse("s3://records/a/b/").orElseThrow().toString());
        assertEquals(
                Optional.of(new ObjectStoreUrl.Folder("/mnt/my store")), ObjectStoreUrl.parse("file:///mnt/my store/"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "records",
                "s3://",
                "s3://records//a",
                "s3://records/../a",
                "azure://account",
                "azure://Account/records",
                "azure://account/records/../a",
                "azure://account/records/a.",
                "file://mnt/a",
                "file:///",
                "https://host/a"
            })
    void otherUrlsAreRefused(String url) {
        assertEquals(
                "--set: object.store.url: '" + url
                        + "' must be s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///PATH, without credentials",
                problems("object.store.url=" + url));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "object.store.url=s3://key:hunter2@records/a",
                "object.store.url=s3://key:hunter2/with/slashes@records/a",
                "object.store.url=s3://records/a?secret=hunter2",
                "object.store.endpoint=https://key:hunter2@host:9000",
                "object.store.url=azure://account/records?sv=1&sig=hunter2",
                "object.store.url=AccountName=account;AccountKey=hunter2",
                "object.store.endpoint=https://host/?sv=1&sig=hunter2",
                "object.store.endpoint=host?sv=1&sig=hunter2",
                "object.store.endpoint=key:hunter2@host:9000",
                "s3://key:hunter2@records"
            })
    void credentialsInAUrlAreRefusedAndNotShown(String assignment) {
        for (var problems : List.of(problems(assignment), problems(assignment, assignment + "x"))) {
            assertTrue(problems.contains("***"), problems);
            assertFalse(problems.contains("hunter2"), problems);
        }
    }

    @Test
    void aUrlOfAzureNamesAccountContainerAndPrefix() {
        var url = ObjectStoreUrl.parse("azure://account/records/a/b/").orElseThrow();
        assertEquals(new ObjectStoreUrl.Container("account", "records", "a/b/"), url);
        assertEquals("azure://account/records/a/b", url.toString());
        assertEquals(
                Optional.of(new ObjectStoreUrl.Container("account", "records", "")),
                ObjectStoreUrl.parse("azure://account/records"));
    }

    @Test
    void azureTakesOneKindOfCredentialsAndNoKmsKey() {
        var url = "object.store.url=azure://account/records";
        assertEquals(
                "--set: object.store.azure.sas.token: cannot be combined with object.store.azure.workload.identity",
                problems(url, "object.store.azure.sas.token=sig=a", "object.store.azure.workload.identity=true"));
        assertTrue(problems(url, "object.store.kms.key.id=a").contains("is for S3"));
    }

    @Test
    void settingsThatNeedAnotherSayWhich() {
        assertEquals(
                "--set: log.remote.storage.enable: needs an object store; add --object-store URL",
                problems("log.remote.storage.enable=true"));
        assertEquals(
                "--set: object.store.secret.access.key: needs object.store.access.key.id too",
                problems("object.store.url=s3://records", "object.store.secret.access.key=hunter2"));
    }

    @Test
    void topicsAreTieredByDefaultOnANodeWithAStore() {
        assertTiered(false, Map.of(), Map.of());
        var withStore = Map.of("object.store.url", "s3://records");
        assertTiered(true, withStore, Map.of());
        assertTiered(false, withStore, Map.of("remote.storage.enable", "false"));
        var notByDefault = Map.of("object.store.url", "s3://records", "log.remote.storage.enable", "false");
        assertTiered(false, notByDefault, Map.of());
        assertTiered(true, notByDefault, Map.of("remote.storage.enable", "true"));
    }

    private static void assertTiered(boolean expected, Map<String, String> startup, Map<String, String> topic) {
        var server = LayeredServerConfig.of(startup, DerivedDefaults.HostResources.SMALLEST);
        assertEquals(expected, server.topicDefaults().overriddenBy(topic).get(TopicSettings.REMOTE_STORAGE));
        assertEquals(
                Boolean.toString(expected),
                server.describeTopic(TopicSettings.REMOTE_STORAGE, topic).text());
    }

    private static String problems(String... assignments) {
        return new StartupConfigReader()
                .addAssignments(List.of(assignments)).read((_, _, key) -> key).problems().stream()
                        .map(StartupConfig.Problem::toString)
                        .collect(Collectors.joining("\n"));
    }
}
