// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.JournalGroup.Node;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The members that a journal node reports to. */
class MemberListTest {
    private static final Node CONFIGURED = new Node(0, "a", 9100);
    private static final Node JOINED = new Node(1, "b", 9100);
    private static final Node OTHER = new Node(2, "c", 9100);

    @AutoClose private final GroupMetadata metadata = new GroupMetadata();

    MemberListTest() throws Exception {}

    private MemberList startWith(Node configured) {
        return new MemberList(metadata.get(), List.of(configured));
    }

    @Test
    void learnedMembersOutlastARestartAndFollowTheConfiguredOnes() {
        startWith(CONFIGURED).learn(List.of(JOINED));

        assertThat(startWith(CONFIGURED).all()).containsExactly(CONFIGURED, JOINED);
    }

    @Test
    void aMemberThatHasLeftIsForgotten() {
        MemberList members = startWith(CONFIGURED);
        members.learn(List.of(CONFIGURED, JOINED));
        members.learn(List.of(CONFIGURED, OTHER));

        assertThat(members.all()).containsExactly(CONFIGURED, OTHER);
    }

    @Test
    void aChangedSettingOverridesTheLearnedMembers() {
        startWith(CONFIGURED).learn(List.of(JOINED));

        assertThat(startWith(OTHER).all()).containsExactly(OTHER);
    }
}
