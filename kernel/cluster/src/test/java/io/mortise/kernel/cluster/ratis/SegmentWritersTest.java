// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

@Tag("system")
class SegmentWritersTest {
    private static TestMember singleVoter(Path directory) {
        var member = new TestMember(directory, TestMember.threeMembers().subList(0, 1), 0, 500);
        member.copiedUpTo = new GroupLog.Position(1, 0);
        member.start();
        Await.until("the election", () -> member.elected);
        return member;
    }

    @Test
    void ratisReadsAllSegmentsAfterARestart(@TempDir Path directory) throws Exception {
        try (var member = singleVoter(directory)) {
            List<String> texts = new ArrayList<>(List.of("a", "b".repeat(1_001)));
            texts.addAll(Collections.nCopies(5, "c".repeat(2_000_007))); // begins a second segment
            texts.add("d");
            for (String text : texts) {
                int before = member.applied.size();
                member.log().propose(text.getBytes(UTF_8));
                Await.until("the commit", () -> member.applied.size() > before);
            }
            List<String> written = List.copyOf(member.applied);
            assertThat(SegmentWriters.isInstalled(member.log().openLog())).isTrue();

            member.stop();
            member.start();

            Await.until("the same entries", () -> member.applied.equals(written));
        }
    }

    @Test
    void aCloseWaitsForASlowWriteLongerThanRatisDoes(@TempDir Path directory) throws Exception {
        try (var member = singleVoter(directory);
                var executor = Executors.newSingleThreadExecutor()) {
            RatisGroupLog log = member.log();
            log.propose("a".getBytes(UTF_8));
            Await.until("the commit", () -> member.applied.contains("a"));
            member.holdsForces = true;
            log.propose("b".repeat(100_000).getBytes(UTF_8));
            Await.until("the write", () -> member.isForceHeld);

            Future<?> closed =
                    executor.submit(
                            () -> {
                                log.close();
                                return true;
                            });

            assertThatThrownBy(() -> closed.get(6, TimeUnit.SECONDS))
                    .isInstanceOf(TimeoutException.class);
            try (Stream<Path> files = Files.walk(directory)) {
                assertThat(files.filter(it -> it.toString().contains("log_inprogress_")))
                        .as("Ratis has not closed the writer, which would write the buffer")
                        .singleElement()
                        .matches(it -> it.toFile().length() < 100_000);
            }
            member.holdsForces = false;
            closed.get();
            member.start();
            Await.until("both entries", () -> member.applied.equals(List.of("a", "b".repeat(20))));
        }
    }
}
