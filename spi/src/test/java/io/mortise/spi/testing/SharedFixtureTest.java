// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

final class SharedFixtureTest {
    private ExtensionContext endedWith(Optional<Throwable> failure) {
        return (ExtensionContext)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ExtensionContext.class},
                        (_, _, _) -> failure);
    }

    @Test
    void theServersAreReplacedOnlyAfterAFailedTest() throws Exception {
        List<Path> files = new ArrayList<>();
        var stops = new AtomicInteger();
        var fixture =
                new SharedFixture(
                        folder -> files.add(Files.createFile(folder.resolve("data"))),
                        stops::incrementAndGet);
        ExtensionContext passed = endedWith(Optional.empty());
        ExtensionContext failed = endedWith(Optional.of(new AssertionError()));
        List<Integer> startsBeforeEachTest = new ArrayList<>();

        fixture.beforeAll(passed);
        for (ExtensionContext test : List.of(passed, failed, passed, passed)) {
            fixture.beforeEach(test);
            startsBeforeEachTest.add(files.size());
            fixture.afterEach(test);
        }
        fixture.afterAll(passed);

        assertThat(startsBeforeEachTest).containsExactly(1, 1, 2, 2);
        assertThat(stops).hasValue(2);
        assertThat(files).noneMatch(Files::exists);
    }
}
