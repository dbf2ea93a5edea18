package io.millrace.node.startup;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import io.millrace.certificate.SecretFile;
import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.SetAccessControl;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/// The first user of a cluster, without which nobody could log in and create others. Its files in the data
/// directory have what clients need to log in as this user.
///
/// @param dataDir         the data directory of this node
/// @param files           where the files are
/// @param areUsersLimited whether other users may only do what ACLs allow
public record Administrator(Path dataDir, SettingsFiles files, boolean areUsersLimited) {

    /// Where the files for logging in as the administrator are.
    public enum SettingsFiles {
        /// This start has created the user and the files.
        NEW,
        /// An earlier start of this node has created them.
        HERE,
        /// On the node that has started the cluster.
        ELSEWHERE,
        /// This node has started the cluster, and does not have them: somebody else has created the user, or they
        /// were deleted.
        MISSING
    }

    public static final String NAME = AccessControlMode.ADMIN;

    private static final int PASSWORD_BYTES = 18;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The settings for Java clients and for `--command-config`; a relative path if they are not on this node.
    public Path javaSettings() {
        return switch (files) {
            case NEW, HERE -> javaSettings(dataDir);
            case ELSEWHERE, MISSING -> javaSettings(Path.of(""));
        };
    }

    static Path javaSettings(Path directory) {
        return directory.resolve("admin.properties");
    }

    /// The settings for librdkafka.
    public Path librdkafkaSettings() {
        return librdkafkaSettings(dataDir);
    }

    static Path librdkafkaSettings(Path directory) {
        return directory.resolve("admin.conf");
    }

    /// The certificate of the cluster's authority, which clients trust.
    public Path authority() {
        return authority(dataDir);
    }

    static Path authority(Path directory) {
        return directory.resolve("ca.pem");
    }

    /// Creates the user, if this node has started the cluster and that has no administrator. A new cluster gets access
    /// control first, so that it never has this user without it.
    ///
    /// @param address where clients connect
    /// @throws StartupException when the cluster cannot have users yet
    public static Administrator createIfNecessary(
            Path dataDir, ClusterKeyFile keyFile, Endpoint address, AccessPolicy policy, Quorum quorum, Loop loop)
            throws StartupException, InterruptedException {
        boolean exists = !quorum.image().accessControl().passwordsOfUser(NAME).isEmpty();
        var authority = CertificateAuthority.ofCluster(keyFile.key().token());
        if (!isMissing(dataDir, keyFile.isFirstNode(), exists)) {
            var existing =
                    new Administrator(dataDir, find(dataDir, keyFile.isFirstNode()), policy.isEnforced(quorum.image()));
            existing.writeAuthority(authority);
            return existing;
        }
        boolean closes = getsAccessControl(policy, quorum.image());
        if (closes) submit(new SetAccessControl(AccessControlMode.WITH_ADMIN), quorum, loop);
        var created = new Administrator(dataDir, SettingsFiles.NEW, closes || policy.isEnforced(quorum.image()));
        var password = randomPassword();
        try {
            new AdministratorFiles(dataDir).write(address, List.of(authority), password);
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
        var command = new AlterScramCredentials(List.of(AdministratorFiles.change(password)));
        submit(command, quorum, loop);
        created.writeAuthority(authority);
        return created;
    }

    /// Whether a cluster gets access control with this user. That must lock out no client, so the cluster has no
    /// other users, and no other node through which clients may be using its topics.
    static boolean getsAccessControl(AccessPolicy policy, ClusterImage image) {
        boolean mayHaveClients = !image.accessControl().scramCredentials().isEmpty()
                || (image.nodes().size() > 1 && image.topics().stream().anyMatch(topic -> !topic.isInternal()));
        return policy.authorizer() != AccessPolicy.Authorizer.OFF
                && image.level().includes(ClusterLevel.RECORDED_ACCESS)
                && !mayHaveClients;
    }

    private static void submit(ControllerCommand command, Quorum quorum, Loop loop)
            throws StartupException, InterruptedException {
        var response = BlockingLoopCall.await(loop, () -> quorum.submit(command, loop), "the metadata quorum", TIMEOUT);
        if (response instanceof Refused refused)
            throw StartupException.of(
                    "clients cannot log in: %s For that, start this node with --listen 127.0.0.1:9092 once"
                            .formatted(refused.message()));
    }

    /// Whether the user has to be created. An administrator who was deleted does not come back.
    ///
    /// @param isFirstNode whether the node has started the cluster
    /// @param exists      whether the cluster has this user
    static boolean isMissing(Path dataDir, boolean isFirstNode, boolean exists) {
        return isFirstNode && !exists && !Files.exists(authority(dataDir));
    }

    /// Finds the files of a user that this start has not created.
    static SettingsFiles find(Path dataDir, boolean isFirstNode) {
        if (Files.exists(javaSettings(dataDir))) return SettingsFiles.HERE;
        return isFirstNode ? SettingsFiles.MISSING : SettingsFiles.ELSEWHERE;
    }

    /// Writes the certificate of the authority, which all clients need, unless it is there. That happens after the
    /// user was created: the file shows this later, also when the user was deleted.
    private void writeAuthority(CertificateAuthority issuer) throws StartupException {
        if (Files.exists(authority())) return;
        try {
            SecretFile.write(authority(), CertifiedKey.toPem(issuer.certificate()));
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }

    private static String randomPassword() {
        var bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }
}
