// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs real test JVMs and Error Prone on a sample tree whose path contains a blank. */
@Tag("system")
final class TestRunTest {
    private final Path root;
    private final SampleTree tree;

    TestRunTest(@TempDir Path folder) throws IOException {
        root = Files.createDirectory(folder.resolve("source tree"));
        tree = new SampleTree(root);
    }

    private String run(Selection selection, boolean deep, boolean passes) throws Exception {
        var output = new ByteArrayOutputStream();
        boolean passed = TestRun.run(root, selection, deep, new PrintStream(output, true, UTF_8));
        assertThat(passed).as(output.toString(UTF_8)).isEqualTo(passes);
        return output.toString(UTF_8);
    }

    private Selection testsOnly() {
        return new Selection(List.of(), Selection.all(tree.modules()).tests());
    }

    @Test
    void deepTestsAreDeselectedAndSkippedTestsAreExplained() throws Exception {
        tree.module("one");
        tree.compiledTest(
                "one",
                "GoodTest",
                """
                @Test void options() {
                    Assertions.assertTrue(System.getProperty("tree").endsWith("/source tree"));
                    Assertions.assertTrue(getClass().desiredAssertionStatus());
                }
                @Test @Tag("deep") void slow() {}
                @Test void unsupported() { Assumptions.abort("no such ability"); }
                @Nested class Inner { @Test void nested() {} }
                """);

        assertThat(run(testsOnly(), false, true))
                .contains("2 passed, 0 failed, 1 skipped", "1  no such ability")
                .containsPattern("The slowest classes:\n.*\n.* 2  sample.GoodTest");
        assertThat(run(testsOnly(), true, true)).contains("3 passed, 0 failed, 1 skipped");
    }

    @Test
    void aRunInWhichEveryTestIsDeselectedFails() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "SlowTest", "@Test @Tag(\"deep\") void slow() {}");

        assertThat(run(testsOnly(), false, false)).contains("add --deep");
    }

    @Test
    void failedTestsFailedSetUpsAndJvmsThatExitEarlyFailTheRun() throws Exception {
        tree.module("one");
        tree.module("two");
        tree.module("three");
        tree.compiledTest("one", "BadTest", "@Test void bad() { Assertions.fail(\"wrong\"); }");
        tree.compiledTest(
                "one",
                "SetUpTest",
                "@BeforeAll static void set() { throw new Error(\"no tool\"); } @Test void a() {}");
        tree.compiledTest("two", "CrashTest", "@Test void a() { Runtime.getRuntime().halt(3); }");
        tree.compiledTest("three", "ExitTest", "@Test void a() { System.exit(0); }");

        assertThat(run(testsOnly(), false, false))
                .contains("FAILED sample.BadTest bad()", "wrong", "no tool", "two: exit code 3")
                .contains("three: exited before its last class")
                .contains("0 passed, 4 failed, 0 skipped");
    }

    @Test
    void errorProneChecksTestsTooAndNullAwayChecksNewModules() throws Exception {
        String returnsNull =
                "@org.jspecify.annotations.NullMarked class %s { String name() { return null; } }";
        tree.module("old");
        tree.module("new");
        tree.write(".ci/format", "");
        tree.write(Lint.NULLAWAY_EXEMPTIONS, "old\n");
        tree.write("old/src/main/java/a/Old.java", "package a; " + returnsNull.formatted("Old"));
        tree.write("new/src/main/java/a/New.java", "package a; " + returnsNull.formatted("New"));
        tree.test("old", "a.Check", "package a; class Check { void m(String s) { s.trim(); } }");

        assertThat(run(new Selection(tree.modules(), List.of()), false, false))
                .containsPattern("New.java.*\\[NullAway]")
                .containsPattern("Check.java.*\\[ReturnValueIgnored]")
                .doesNotContain("Old.java");
    }
}
