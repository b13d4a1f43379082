// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.UsersFile;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks every intermediate state of the import of an authoritative users.yaml. */
final class AuthoritativeImportTest {
    private static final String EVERYONE_READS = "rules: [{principal: 'User:*', pattern: t}]\n";
    private static final String STAFF_READS = "rules: [{principal: 'Group:staff', pattern: t}]\n";
    private static final String ONLY_ANN = "users: [{name: ann, credential: x}]\n";
    private static final String ONLY_BOB = "users: [{name: bob, credential: x}]\n";
    private static final String ANN_IN_STAFF =
            "users: [{name: ann, credential: x, groups: [staff]}]\n";

    @Test
    void deletedUserNeverGetsNewRights() throws Exception {
        assertAnnNeverReads(ONLY_ANN, ONLY_BOB + EVERYONE_READS);
    }

    @Test
    void leavingMemberNeverGetsNewRightsOfTheGroup() throws Exception {
        assertAnnNeverReads(ANN_IN_STAFF, ONLY_ANN + STAFF_READS);
    }

    @Test
    void joiningMemberNeverGetsOldRightsOfTheGroup() throws Exception {
        assertAnnNeverReads(ONLY_ANN + STAFF_READS, ANN_IN_STAFF);
    }

    @Test
    void oldPasswordNeverGetsNewRights() throws Exception {
        assertAnnNeverReads(ONLY_ANN, "users: [{name: ann, credential: z}]\n" + EVERYONE_READS);
    }

    @Test
    void replacingTheLastUserWithARuleKeepsAccessControl() throws Exception {
        assertAnnNeverReads(ONLY_ANN, EVERYONE_READS);
    }

    @Test
    void replacingTheLastRuleWithAUserKeepsAccessControl() throws Exception {
        assertAnnNeverReads(EVERYONE_READS, ONLY_ANN);
    }

    @Test
    void replacingTheOnlyRuleKeepsAccessControl() throws Exception {
        assertAnnNeverReads(STAFF_READS, EVERYONE_READS);
    }

    /** Asserts that the broker is never open, and that ann never reads t with credential x. */
    private void assertAnnNeverReads(String oldText, String newText) throws Exception {
        try (var broker = new ImportFixture()) {
            broker.imports.add(UsersFile.read("users.yaml", oldText));
            List<Boolean> open = new CopyOnWriteArrayList<>();
            List<Boolean> mayRead = new CopyOnWriteArrayList<>();
            broker.metadata.onChange(
                    (_, after, _) -> {
                        var ann = after.loginUser("ann");
                        open.add(broker.security.isOpen());
                        mayRead.add(
                                ann != null
                                        && ann.credential().equals("x")
                                        && broker.annMayRead("t"));
                    });
            UsersFile file = UsersFile.read("users.yaml", newText);

            broker.imports.replaceAll(file, null);

            assertThat(open).as("open").containsOnly(false);
            assertThat(mayRead).as("ann may read").containsOnly(false);
            assertThat(broker.metadata.image().rules().values())
                    .containsExactlyInAnyOrderElementsOf(file.rules());
            assertThat(broker.metadata.image().users().values()).hasSameSizeAs(file.users());
        }
    }
}
