// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.security.ListenerGuard;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Names the logins that an operator should review before data of 0.9.0 is upgraded. */
final class LoginNotes {
    private static final Set<String> ANONYMOUS_PRINCIPALS = Set.of("User:ANONYMOUS", "User:*");

    private LoginNotes() {}

    /** Returns one sentence for each finding. Takes as long as a login for each signing secret. */
    static List<String> of(BrokerConfig config, MetadataImage image) {
        List<String> notes = new ArrayList<>();
        boolean external =
                ListenerGuard.hasCertificateLogins(config)
                        || Stream.of("auth-jwt", "auth-ldap", "auth-http", "auth-jdbc")
                                .anyMatch(it -> !config.plugin(it).settings().isEmpty());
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

    private static boolean allowsAnonymousClients(AccessRule rule) {
        return rule.effect() == AccessRule.Effect.ALLOW
                && ANONYMOUS_PRINCIPALS.contains(rule.principal())
                && !rule.refersToUserName();
    }

    private static boolean signsWithPassword(StoredUser user) {
        StoredCredential credential = StoredCredential.parse(user.credential());
        String secret = credential.signingSecret();
        return secret != null
                && credential.scram().stream()
                        .anyMatch(it -> it.matchesPassword(secret.getBytes(UTF_8)));
    }
}
