package io.millrace.node.keys;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.node.keys.TokenReport.AdminPassword;
import io.millrace.node.startup.AdministratorFiles;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.tls.OwnCertificate;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of a node on its disk, and the files that are derived from them. Belongs to the thread of
/// [TokenReplacement].
///
/// Invariant: `cluster.key` has the next token until all other files are those of the next token alone. So a start
/// after a crash repeats what is missing.
public final class KeyFiles {

    private static final int PASSWORD_CHARS = 24;

    private final Path dataDir;
    private final AdministratorFiles administrator;
    private final @Nullable OwnCertificate certificate;
    private final Endpoint address;
    private final Runnable reloadListeners;
    private ClusterKeyFile stored;

    /// @param certificate     null if no listener uses the cluster's own authority
    /// @param address         where clients connect
    /// @param reloadListeners makes the listeners read their certificates again
    public KeyFiles(
            Path dataDir,
            ClusterKeyFile stored,
            @Nullable OwnCertificate certificate,
            Endpoint address,
            Runnable reloadListeners) {
        this.dataDir = dataDir;
        this.stored = stored;
        this.administrator = new AdministratorFiles(dataDir);
        this.certificate = certificate;
        this.address = address;
        this.reloadListeners = reloadListeners;
    }

    /// What `cluster.key` has.
    ClusterKeyFile stored() {
        return stored;
    }

    /// Saves the next token, and trusts its authority beside the authority in use.
    void saveNext(ClusterKey next) throws IOException {
        var changed = stored.withNext(next);
        changed.write(dataDir);
        trust(changed.keys());
        stored = changed;
    }

    /// Drops the token in use for the next token.
    ///
    /// @param users as they are after the switch
    void switchToNext(AccessControlImage users) throws IOException {
        var changed = stored.switched();
        derive(changed.keys(), users);
        changed.write(dataDir);
        stored = changed;
    }

    /// Brings the derived files up to date after a crash in the first step, or after `cluster.key` was written
    /// anew.
    void repair(AccessControlImage users) throws IOException {
        var keys = stored.keys();
        if (keys.size() > 1 || administrator.trustsOtherThan(authorities(keys).getFirst())) derive(keys, users);
    }

    private void derive(List<ClusterKey> keys, AccessControlImage users) throws IOException {
        trust(keys);
        var password = adminPassword(keys.getFirst());
        if (hasAuthority() && AdministratorFiles.isPassword(password, users))
            administrator.setPassword(address, authorities(keys), password);
    }

    private void trust(List<ClusterKey> keys) throws IOException {
        var authorities = authorities(keys);
        if (certificate != null) certificate.setAuthorities(authorities);
        if (hasAuthority()) administrator.trust(authorities, certificate != null);
        reloadListeners.run();
    }

    boolean hasAuthority() {
        return administrator.hasAuthority();
    }

    /// What a copy of this data directory tells about the password of the administrator.
    AdminPassword checkAdminPassword(AccessControlImage users) throws IOException {
        return administrator
                .password()
                .map(password ->
                        AdministratorFiles.isPassword(password, users) ? AdminPassword.VALID : AdminPassword.CHANGED)
                .orElse(AdminPassword.ABSENT);
    }

    /// The password that the administrator gets with a token. Every node can compute it, also after a crash.
    static String adminPassword(ClusterKey key) {
        return Base64.getUrlEncoder()
                .encodeToString(key.derive("password of admin"))
                .substring(0, PASSWORD_CHARS);
    }

    private static List<CertificateAuthority> authorities(List<ClusterKey> keys) {
        return keys.stream()
                .map(key -> CertificateAuthority.ofCluster(key.token()))
                .toList();
    }
}
