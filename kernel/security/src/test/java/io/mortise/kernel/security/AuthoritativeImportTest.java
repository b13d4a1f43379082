// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks every intermediate state of the import of an authoritative users.yaml. */
final class AuthoritativeImportTest extends SecurityFixture {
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
            imports.add(UsersFile.read("users.yaml", oldText));
            List<Boolean> open = new CopyOnWriteArrayList<>();
            List<Boolean> mayRead = new CopyOnWriteArrayList<>();
            own.onChange(
                    (_, after, _) -> {
                        var ann = after.loginUser("ann");
                        open.add(checked.isOpen());
                        mayRead.add(
                                ann != null
                                        && ann.credential().equals("x")
                                        && checked.allowed(
                                                ANN, "h", Operation.READ, ResourceType.TOPIC, "t"));
                    });
            UsersFile file = UsersFile.read("users.yaml", newText);

            imports.replaceAll(file, null);

            assertThat(open).as("open").containsOnly(false);
            assertThat(mayRead).as("ann may read").containsOnly(false);
            assertThat(own.image().rules().values())
                    .containsExactlyInAnyOrderElementsOf(file.rules());
            assertThat(own.image().users().values()).hasSameSizeAs(file.users());
        }
    }
}
