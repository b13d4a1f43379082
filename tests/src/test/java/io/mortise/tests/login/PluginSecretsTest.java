// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.connector.settings.ConfinedFiles;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;
import io.mortise.tests.amqp.ForeignProgram;
import io.mortise.tests.distribution.Shipped;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** References and placeholders in the settings of plugins. */
final class PluginSecretsTest {
    private static final String KEY = "$" + "k".repeat(40);

    /** Creates directories in /tmp, because the default parent is private on some systems. */
    static final class PublicParent implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException {
            return Files.createTempDirectory(Path.of("/tmp"), "conf");
        }
    }

    @TempDir(factory = PublicParent.class)
    private Path folder;

    private ConfigDirectory withSecret(String value) throws Exception {
        Files.writeString(
                folder.resolve("mortise.yaml"), "plugins: {auth-jwt: {secret: '" + value + "'}}");
        return new ConfigDirectory(folder, Map.of("SIGNING_KEY", KEY));
    }

    private List<String> check(ConfigDirectory conf) throws Exception {
        var builder =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(Shipped.home().resolve("plugins"))
                        .config(conf);
        UsersFile users = conf.users();
        return (users == null ? builder : builder.users(users)).check();
    }

    @Test
    void aReferenceIsResolved() throws Exception {
        Files.writeString(folder.resolve("key"), "\uFEFF" + KEY + "\r\n");
        for (String reference : new String[] {"${env:SIGNING_KEY}", "${file:key}"}) {
            ConfigDirectory conf = withSecret(reference);

            assertThat(conf.config().plugin("auth-jwt").settings()).containsEntry("secret", KEY);
            check(conf);
        }
        assertThatThrownBy(() -> withSecret("${env:UNSET}").config())
                .hasMessageContaining("the environment variable UNSET is not set");
    }

    @Test
    void anyOtherPlaceholderIsRefused() {
        for (String text : new String[] {"${SIGNING_KEY}", "$SIGNING_KEY", "$(SIGNING_KEY)"}) {
            assertThatThrownBy(() -> check(withSecret(text)))
                    .hasMessageContaining(
                            "plugins.auth-jwt.secret: the value looks like a placeholder");
        }
    }

    @Test
    void aSecretThatConnectorsCanReadIsRefused() throws Exception {
        Files.writeString(Files.createDirectory(folder.resolve("secrets")).resolve("key"), KEY);

        assertThatThrownBy(() -> check(withSecret("${file:secrets/key}")))
                .hasMessageContainingAll("plugins.auth-jwt", "which connectors can read too");
    }

    @Test
    void aSecretThatEveryUserCanReadIsRefused() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), KEY);
        Path config = withSecret("${env:SIGNING_KEY}").file();
        chmod(key, "rw-r--r--");
        chmod(config, "rw-r--r--");
        chmod(folder, "rwxr-xr-x");
        check(withSecret("${env:SIGNING_KEY}"));

        assertThatThrownBy(() -> check(withSecret("${file:key}")))
                .hasMessageContaining("chmod o-rwx " + key);
        var administrator = Map.of("MORTISE_ADMIN_PASSWORD_FILE", key.toString());
        assertThatThrownBy(new ConfigDirectory(folder, administrator)::administrator)
                .hasMessageContaining("chmod o-rwx " + key);
        Files.writeString(config, "plugins: {auth-jdbc: {url: 'jdbc:mysql://db?password=pin'}}");
        assertThatThrownBy(() -> check(new ConfigDirectory(folder)))
                .hasMessageContainingAll("plugins.auth-jdbc.url", "chmod o-rwx " + config);
        assertThatThrownBy(() -> check(withSecret("k".repeat(40))))
                .hasMessageContainingAll("plugins.auth-jwt.secret", "chmod o-rwx " + config);

        chmod(key, "rw-r-----");
        check(withSecret("${file:key}"));
        chmod(config, "rw-r-----");
        check(withSecret("k".repeat(40)));
    }

    @Test
    void connectorsAreRefusedAFileThatEveryUserCanRead() throws Exception {
        Path secrets = Files.createDirectory(folder.resolve("secrets"));
        chmod(Files.writeString(secrets.resolve("pin"), "pin"), "rw-r--r--");
        chmod(secrets, "rwxr-xr-x");
        chmod(folder, "rwxr-xr-x");
        var files = new ConfinedFiles(List.of(secrets));

        assertThat(check(new ConfigDirectory(folder)))
                .anyMatch(
                        it ->
                                it.contains("chmod o-rwx " + secrets)
                                        && it.contains(secrets.resolve("pin").toString()));
        assertThatThrownBy(() -> files.read("pin")).hasMessageContaining("chmod o-rwx");

        chmod(secrets, "rwxr-x---");
        assertThat(check(new ConfigDirectory(folder))).noneMatch(it -> it.contains("chmod"));
        assertThat(files.read("pin")).asString().isEqualTo("pin");
    }

    @Test
    void aPrivateKeyThatEveryUserCanReadIsRefused() throws Exception {
        Path key = folder.resolve("node.key");
        Path certificate = folder.resolve("node.crt");
        String openssl =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj"
                        + " /CN=node -keyout node.key -out node.crt";
        ForeignProgram.run(folder, "", openssl.split(" "));
        Files.writeString(key, Files.readString(key) + Files.readString(certificate));
        chmod(certificate, "rw-r--r--");
        chmod(folder, "rwxr-xr-x");
        Map<String, String> configs =
                Map.of(
                        "listeners.mqtt.tls.key",
                        "listeners: {mqtt: {tls: {certificate: '%s', key: '%s'}}}"
                                .formatted(certificate, key),
                        "cluster.key",
                        "{nodeId: 1, cluster: {key: node.key, peers: [1@127.0.0.1:7001,"
                                + " 2@127.0.0.1:7003, 3@127.0.0.1:7005]}}");

        for (Map.Entry<String, String> config : configs.entrySet()) {
            Files.writeString(folder.resolve("mortise.yaml"), config.getValue());
            chmod(key, "rw-r--r--");
            assertThatThrownBy(() -> check(new ConfigDirectory(folder)))
                    .hasMessageContainingAll(config.getKey(), "chmod o-rwx " + key);

            chmod(key, "rw-r-----");
            check(new ConfigDirectory(folder));
        }
    }

    @Test
    void aCredentialWhosePasswordIsTheSigningSecretIsRefused() throws Exception {
        ScramKeys keys =
                ScramKeys.ofPassword(
                        ScramMechanism.SHA_256,
                        4_096,
                        new byte[16],
                        "pin".getBytes(StandardCharsets.UTF_8));
        String credential = new StoredCredential("", List.of(keys), null).text();

        assertThat(checkUser(credential, "other")).noneMatch(it -> it.contains("'ann'"));
        assertThatThrownBy(() -> checkUser(credential, "pin"))
                .hasMessageContainingAll("'ann'", "must differ from the password");
        assertThat(checkUser("pbkdf2-sha512$1000$MDEy$MDEy", "pin"))
                .anyMatch(it -> it.contains("the hash of user 'ann'"));
    }

    private List<String> checkUser(String credential, String signingSecret) throws Exception {
        Files.writeString(
                folder.resolve("users.yaml"),
                "users: [{name: ann, credential: '%s', signingSecret: %s}]"
                        .formatted(credential, signingSecret));
        return check(new ConfigDirectory(folder));
    }

    private static void chmod(Path file, String mode) throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }
}
