// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.StoredCredential;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** Users in the metadata, and their import from users.yaml. */
final class StoredUsersTest extends SecurityFixture {

    @Test
    void refusesBadUsers() {
        assertThatThrownBy(() -> user("", "x")).isInstanceOf(CompletionException.class);
        assertThatThrownBy(() -> user("*", "x")).hasMessageContaining("user name '*'");
        assertThatThrownBy(() -> done(users.remove(TenantId.DEFAULT, "ann")))
                .hasMessageContaining("UNKNOWN_RESOURCE");
    }

    @Test
    void importsUsersOnce() throws Exception {
        UsersFile file =
                UsersFile.read(
                        "users.yaml",
                        """
                        users: [{name: ann, password: a}]
                        rules: [{principal: 'User:ann', pattern: t, operation: read}]
                        """);
        try (var broker = new ImportFixture()) {
            var ownUsers = new MetadataUsers(broker.metadata);
            assertThatThrownBy(() -> broker.imports.add(file))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("auth-builtin");
            broker.security.register("plain", new Plain());
            broker.imports.add(file);
            var added = broker.metadata.image();
            broker.imports.add(file);
            assertThat(added.users().size()).isEqualTo(1);
            assertThat(broker.metadata.image()).isSameAs(added);
            assertThat(broker.annMayRead("t")).isTrue();
            assertThat(broker.metadata.image().rules().size()).isEqualTo(1);

            String signing =
                    "users: [{name: ann, signingSecret: 012345}, {name: bob, signingSecret: only}]";
            broker.imports.applyEdits(UsersFile.read("users.yaml", signing), null);
            assertThat(ownUsers.all(TenantId.DEFAULT))
                    .map(it -> StoredCredential.parse(it.credential()))
                    .extracting(it -> it.hash().isEmpty() + " " + it.signingSecret())
                    .containsExactly("false 012345", "true only");
        }
    }

    @Test
    void importedUserNeverLacksTheDenialOfItsGroup() throws Exception {
        UsersFile everyone =
                UsersFile.read("users.yaml", "rules: [{principal: 'User:*', pattern: t}]");
        UsersFile guest =
                UsersFile.read(
                        "users.yaml",
"""
users: [{name: ann, credential: x, groups: [guests]}]
rules: [{effect: deny, principal: 'Group:guests', pattern: t}]
""");
        try (var broker = new ImportFixture()) {
            broker.imports.add(everyone);
            List<Boolean> mayRead = new CopyOnWriteArrayList<>();
            broker.metadata.onChange(
                    (_, after, _) -> {
                        if (!after.users().isEmpty()) {
                            mayRead.add(broker.annMayRead("t"));
                        }
                    });

            broker.imports.add(guest);
            broker.imports.replaceAll(
                    UsersFile.read(
                            "users.yaml", "users: [{name: ann, credential: y, groups: [guests]}]"),
                    null);

            assertThat(mayRead).containsOnly(false);
        }
    }
}
