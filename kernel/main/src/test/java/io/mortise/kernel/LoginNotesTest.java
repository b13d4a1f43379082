// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.PluginPut;
import io.mortise.kernel.metadata.MetadataRecord.RulePut;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LoginNotesTest {
    private static final MetadataRecord ANONYMOUS_RULE =
            new RulePut(
                    "id",
                    "default",
                    "ALLOW",
                    "User:ANONYMOUS",
                    "*",
                    "TOPIC",
                    "LITERAL",
                    "t",
                    "ALL");

    private static List<String> notes(String config, MetadataRecord... records) throws Exception {
        return LoginNotes.of(
                BrokerConfigReader.read("mortise.yaml", config),
                Metadata.after(MetadataImage.EMPTY, Metadata.Change.of(List.of(records))));
    }

    private static MetadataRecord user(String name, String signingSecret) {
        ScramKeys keys =
                ScramKeys.ofPassword(
                        ScramMechanism.values()[0], 4_096, new byte[16], "pin".getBytes(UTF_8));
        return new UserPut(
                "default", name, new StoredCredential("", List.of(keys), signingSecret).text());
    }

    @Test
    void namesAnExternalLoginWithoutRules() throws Exception {
        assertThat(notes("")).isEmpty();
        assertThat(notes("plugins: {auth-jwt: {secret: s}}"))
                .singleElement()
                .asString()
                .contains("there is no rule");
    }

    @Test
    void anInstalledAuthenticatorCountsAsAnExternalLogin() throws Exception {
        MetadataRecord installed = authenticator("my-keys", "ACTIVE");

        assertThat(notes("", installed)).singleElement().asString().contains("there is no rule");
        assertThat(notes("", installed, ANONYMOUS_RULE))
                .singleElement()
                .asString()
                .contains("unknown user name");
        assertThat(notes("", authenticator("my-keys", "STOPPED"))).isEmpty();
        assertThat(notes("", authenticator("auth-builtin", "ACTIVE"))).isEmpty();
        assertThat(notes("", authenticator("auth-jwt", "ACTIVE"))).isEmpty();
    }

    private static MetadataRecord authenticator(String id, String wanted) {
        return new PluginPut(id, "auth", "1.0.0", "sha256:" + "0".repeat(64), wanted, true);
    }

    @Test
    void namesTheAdministratorsThatACertificateCouldName() throws Exception {
        String config =
                "listeners: {mqtt: {tls: {certificate: a, key: b, clients: c, login: {tenant:"
                        + " %s}}}}";
        MetadataRecord[] rules =
                Role.ADMINISTRATOR.rules(TenantId.DEFAULT, "ann").stream()
                        .map(
                                it ->
                                        new RulePut(
                                                it.id(),
                                                "default",
                                                it.effect().name(),
                                                it.principal(),
                                                it.host(),
                                                it.resourceType().name(),
                                                it.patternType().name(),
                                                it.pattern(),
                                                it.operation().name()))
                        .toArray(MetadataRecord[]::new);

        assertThat(notes(config.formatted("default"), rules))
                .singleElement()
                .asString()
                .contains("administrator 'ann'");
        assertThat(notes(config.formatted("acme"), rules)).isEmpty();
    }

    @Test
    void namesAProxyInFrontOfAnOpenBroker() throws Exception {
        String config = "listeners: {mqtt: {proxyProtocol: {from: 127.0.0.1}}}";

        assertThat(notes(config)).singleElement().asString().contains("proxyProtocol");
        assertThat(notes(config, ANONYMOUS_RULE)).isEmpty();
    }

    @Test
    void namesUnknownUsersOnlyWhereTheyHadRights() throws Exception {
        assertThat(notes("", user("ann", "a"), ANONYMOUS_RULE))
                .singleElement()
                .asString()
                .contains("unknown user name");
        assertThat(notes("", ANONYMOUS_RULE)).isEmpty();
        assertThat(notes("security: {anonymous: false}", user("ann", "a"), ANONYMOUS_RULE))
                .isEmpty();
    }

    @Test
    void namesUsersWhoSignWithTheirPassword() throws Exception {
        assertThat(notes("", user("ann", "a"), user("bob", "pin")))
                .singleElement()
                .asString()
                .startsWith("user 'bob'")
                .doesNotContain("pin");
    }
}
