// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

final class AuthoritativeUsersTest {
    @Test
    void changesOfUsersAndRulesAreRefusedButTopicsApply(@TempDir Path folder) throws Exception {
        String users = "users: [{name: ann, password: hers}]\n";
        EmbeddedBroker.Builder builder =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .config("security: {usersFile: authoritative}\n" + QuickPasswords.CONFIG)
                        .users(UsersFile.read("users.yaml", users));
        try (var broker = new SharedBroker(folder, builder)) {
            String same = users + "topics: [{name: a}]\n";

            assertThat(
                            broker.run("apply " + broker.file(same.replace("hers", "new")))
                                    .exits(2)
                                    .err())
                    .contains("authoritative");
            assertThat(
                            broker.run(
                                            "apply "
                                                    + broker.file(
                                                            same
                                                                    + "rules: [{principal:"
                                                                    + " 'User:ann', pattern: a}]"))
                                    .exits(2)
                                    .err())
                    .contains("authoritative");
            assertThat(broker.run("apply " + broker.file(same)).ok())
                    .isEqualTo("+ topic a\n1 change applied\n");
        }
    }
}
