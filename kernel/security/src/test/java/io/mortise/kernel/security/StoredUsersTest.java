// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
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
        VirtualThreadScheduler real = new VirtualThreadScheduler("import-test");
        try (Metadata own =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(3), "metadata", 1 << 20),
                        real,
                        new Random(1))) {
            MetadataUsers ownUsers = new MetadataUsers(own);
            BrokerSecurity empty =
                    new BrokerSecurity(
                            own, real, clock, new Random(1), metrics.kernel(), true, Runnable::run);
            UsersImport imports = new UsersImport(own, empty);
            assertThatThrownBy(() -> imports.add(file))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("auth-builtin");
            empty.register("plain", new Plain());
            assertThat(imports.add(file)).hasSize(1);
            assertThat(imports.add(file)).isEmpty();
            assertThat(empty.allowed(ANN, "h", Operation.READ, ResourceType.TOPIC, "t")).isTrue();
            assertThat(own.image().rules().size()).isEqualTo(1);

            imports.add(
                    UsersFile.read("users.yaml", "users: [{name: ann, signingSecret: 012345}]"));
            imports.add(
                    UsersFile.read(
                            "users.yaml",
                            "users: [{name: ann, signingSecret: later}, {name: bob, signingSecret:"
                                    + " only}]"));
            assertThat(ownUsers.all(TenantId.DEFAULT))
                    .map(it -> StoredCredential.parse(it.credential()))
                    .extracting(it -> it.hash().isEmpty() + " " + it.signingSecret())
                    .containsExactly("false 012345", "true only");
            empty.close();
        }
        real.close();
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
        var log = new LocalMetadataLog(new VolatileFileLayer(3), "metadata", 1 << 20);
        try (var real = new VirtualThreadScheduler("import-test");
                Metadata own = Metadata.open(log, real, new Random(1));
                var checked =
                        new BrokerSecurity(
                                own,
                                real,
                                clock,
                                new Random(1),
                                metrics.kernel(),
                                true,
                                Runnable::run)) {
            var imports = new UsersImport(own, checked);
            imports.add(everyone);
            List<Boolean> mayRead = new CopyOnWriteArrayList<>();
            own.onChange(
                    (_, after, _) -> {
                        if (!after.users().isEmpty()) {
                            mayRead.add(
                                    checked.allowed(
                                            ANN, "h", Operation.READ, ResourceType.TOPIC, "t"));
                        }
                    });

            imports.add(guest);
            imports.replaceAll(
                    UsersFile.read(
                            "users.yaml", "users: [{name: ann, credential: y, groups: [guests]}]"),
                    null);

            assertThat(mayRead).containsOnly(false);
        }
    }
}
