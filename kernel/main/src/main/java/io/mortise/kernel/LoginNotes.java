// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.security.ListenerGuard;
import io.mortise.kernel.security.Roles;
import io.mortise.kernel.security.SigningSecretGuard;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Names the logins that an operator should review before data of 0.9.0 is upgraded. */
final class LoginNotes {
    private static final Set<String> ANONYMOUS_PRINCIPALS = Set.of("User:ANONYMOUS", "User:*");

    /** These plugins run only if they have settings. */
    private static final Set<String> SHIPPED_EXTERNAL_LOGINS =
            Set.of("auth-jwt", "auth-ldap", "auth-http", "auth-jdbc");

    private LoginNotes() {}

    /** Returns one sentence for each finding. Takes as long as a login for each signing secret. */
    static List<String> of(BrokerConfig config, MetadataImage image) {
        List<String> notes = new ArrayList<>();
        boolean external =
                ListenerGuard.hasCertificateLogins(config)
                        || SHIPPED_EXTERNAL_LOGINS.stream()
                                .anyMatch(it -> !config.plugin(it).settings().isEmpty())
                        || image.plugins().values().stream()
                                .anyMatch(LoginNotes::isThirdPartyAuthenticator);
        if (external && image.users().isEmpty() && image.rules().isEmpty()) {
            notes.add(
                    "an external login is configured, but there is no rule, so clients will be"
                            + " refused everything: add rules with 'mortise acl add'");
        }
        if (config.anonymous()
                && (external || !image.users().isEmpty())
                && image.rules().values().stream().anyMatch(LoginNotes::allowsAnonymousClients)) {
            notes.add(
                    "clients that send an unknown user name will be refused instead of counting as"
                            + " anonymous: add their users, or remove the name from the clients");
        }
        if (config.plugin("protocol-amqp").settings().containsKey("definitionsFile")) {
            notes.add(
                    "the users and permissions of plugins.protocol-amqp.definitionsFile will be"
                            + " imported once more, and then only when they are edited");
        }
        notes.addAll(administratorsByCertificate(config, image));
        if (!external
                && image.users().isEmpty()
                && image.rules().isEmpty()
                && config.listeners().values().stream()
                        .anyMatch(it -> it.enabled() && !it.proxies().isEmpty())) {
            notes.add(
                    "a listener has proxyProtocol, but there is no user or rule, so clients on"
                            + " other machines will be refused: add users and rules");
        }
        image.users().values().stream()
                .filter(LoginNotes::signsWithPassword)
                .map(
                        it ->
                                "user '%s' of tenant '%s' has its password as its signing secret, which is stored unhashed: replace the password"
                                        .formatted(it.name(), it.tenant()))
                .sorted()
                .forEach(notes::add);
        return notes;
    }

    private static List<String> administratorsByCertificate(
            BrokerConfig config, MetadataImage image) {
        List<String> notes = new ArrayList<>();
        for (TenantId tenant : ListenerGuard.certificateTenants(config)) {
            for (String user : Roles.administrators(image, tenant)) {
                notes.add(
                        "administrator '%s' of tenant '%s' will be refused logins by tls.login, and needs a password"
                                .formatted(user, tenant));
            }
        }
        return notes;
    }

    private static boolean isThirdPartyAuthenticator(PluginEntry plugin) {
        return plugin.kind().equals("auth")
                && plugin.wanted() == PluginEntry.DesiredState.ACTIVE
                && !plugin.id().equals("auth-builtin")
                && !SHIPPED_EXTERNAL_LOGINS.contains(plugin.id());
    }

    private static boolean allowsAnonymousClients(AccessRule rule) {
        return rule.effect() == AccessRule.Effect.ALLOW
                && ANONYMOUS_PRINCIPALS.contains(rule.principal())
                && !rule.refersToUserName();
    }

    private static boolean signsWithPassword(StoredUser user) {
        return SigningSecretGuard.signsWithScramPassword(StoredCredential.parse(user.credential()));
    }
}
