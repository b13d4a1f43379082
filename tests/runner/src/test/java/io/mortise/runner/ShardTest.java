// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class ShardTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));

    private final List<TestClass> tests = Selection.all(BuiltModule.all(ROOT)).tests();

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 7})
    void eachClassOfTheSourceTreeIsInExactlyOneShard(int count) throws IOException {
        List<TestGroup> groups = TestGroup.divide(tests, TestCosts.read(ROOT));

        Stream<TestClass> selected =
                IntStream.rangeClosed(1, count)
                        .boxed()
                        .flatMap(number -> new Shard(number, count).select(groups).stream())
                        .flatMap(group -> group.classes().stream());

        assertThat(selected.map(TestClass::source).sorted().toList())
                .isEqualTo(tests.stream().map(TestClass::source).sorted().toList());
    }

    @Test
    void shardsAreBalancedByCost() {
        List<TestGroup> groups =
                Stream.of(100, 50, 30, 20)
                        .map(seconds -> new TestGroup("", "", List.of(), false, seconds))
                        .toList();

        assertThat(new Shard(1, 2).select(groups))
                .extracting(TestGroup::seconds)
                .containsExactly(100);
        assertThat(new Shard(2, 2).select(groups))
                .extracting(TestGroup::seconds)
                .containsExactly(50, 30, 20);
    }

    @Test
    void classesWithClustersAreRecognizedByTheirFixtures() {
        assertThat(tests.stream().filter(TestClass::startsCluster).map(TestClass::simpleName))
                .contains(
                        "ReopenTest",
                        "OrderAcrossFailoverTest",
                        "RatisGroupLogTest",
                        "ClusterLocalTest")
                .doesNotContain("KillTest", "HistoryCheckerTest");
    }
}
