// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.member.DirectoryContents.Owner;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

/** The verdicts of node 0, which is active. */
final class AdmissionsTest {
    private static final DirectoryContents OWN =
            new DirectoryContents(Owner.MEMBER, "ours", null, 5);

    private KnownMembers known;
    private Admissions admissions;

    @BeforeEach
    void found(@TempDir Path folder) throws IOException {
        known =
                KnownMembers.open(
                        List.of(node(0).peer(), node(1).peer(), node(2).peer()),
                        0,
                        false,
                        new DiskFileLayer(folder),
                        new Random(1));
        known.enter(
                Map.of(0, known.self().directoryId(), 1, "1".repeat(16), 2, "2".repeat(16)), null);
        admissions = new Admissions(known, new SystemClock());
    }

    private static Member node(int id) {
        return new Member(id, "f".repeat(16), "host" + id, 9100, Membership.JOINING);
    }

    private @Nullable String refusal(Member member, DirectoryContents data, int level) {
        return admissions.consider(new Admissions.Application(member, data, level), OWN);
    }

    @Test
    void dataIsAdmittedOnlyFromAMemberOfThisGroup() {
        for (var foreign :
                List.of(
                        new DirectoryContents(Owner.SINGLE_NODE, "ours", null, 5),
                        new DirectoryContents(Owner.MEMBER, "theirs", null, 1),
                        new DirectoryContents(Owner.MEMBER, "ours", new UUID(1, 2), 5))) {
            assertThat(refusal(node(2), foreign, 5)).contains("empty data directory");
        }
        assertThat(admissions.applicants()).isEmpty();

        assertThat(refusal(node(2), new DirectoryContents(Owner.MEMBER, "ours", null, 1), 5))
                .isNull();
        assertThat(
                        refusal(
                                node(2),
                                new DirectoryContents(
                                        Owner.MEMBER, "ours", known.roster().group(), 5),
                                5))
                .isNull();
        assertThat(admissions.applicants()).containsExactly(node(2));
    }

    @Test
    void aMembersIdIsAdmittedOnlyAtItsAddress() {
        var elsewhere = new Member(2, "f".repeat(16), "other", 9100, Membership.JOINING);

        assertThat(refusal(elsewhere, DirectoryContents.EMPTY, 5))
                .contains("belongs to 2@host2:9100");
    }

    @Test
    void aReleaseBelowTheFeatureLevelIsRefused() {
        assertThat(refusal(node(3), DirectoryContents.EMPTY, 4)).contains("Upgrade");
    }

    @Test
    void sevenMembersAreTheLimitButNotForAReplacement() {
        for (int id = 3; id < 7; id++) {
            known.learn(known.roster().with(node(id)));
        }

        assertThat(refusal(node(7), DirectoryContents.EMPTY, 5)).contains("7 members");
        assertThat(refusal(node(2), DirectoryContents.EMPTY, 5)).isNull();
    }
}
