// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

@Tag("system")
class SegmentChecksumsTest {
    @Test
    void ratisVerifiesTheChecksumsOfTheJdkAfterARestart(@TempDir Path directory) throws Exception {
        try (var member =
                new TestMember(directory, TestMember.threeMembers().subList(0, 1), 0, 500)) {
            member.copiedUpTo = new GroupLog.Position(1, 0);
            member.start();
            Await.until("the election", () -> member.elected);
            for (String text : List.of("a", "b".repeat(1_001), "c".repeat(300_007))) {
                int before = member.applied.size();
                member.log().propose(text.getBytes(UTF_8));
                Await.until("the commit", () -> member.applied.size() > before);
            }
            List<String> written = List.copyOf(member.applied);
            assertThat(new SegmentChecksums(member.log().openLog()).isReplaced()).isTrue();

            member.stop();
            member.start();

            Await.until("the same entries", () -> member.applied.equals(written));
        }
    }
}
