// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.runner.RunOptions.Tier;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs real test JVMs and Error Prone on a sample tree whose path contains a blank. */
@Tag("system")
final class TestRunTest {
    private static final RunOptions DEFAULT =
            new RunOptions(Tier.DEFAULT, false, false, new Shard(1, 1), 1);
    private static final RunOptions DEEP =
            new RunOptions(Tier.DEFAULT, true, false, new Shard(1, 1), 1);

    /** A method that records a run of its class, and returns true for the first one. */
    private static final String FIRST_RUN =
            """
            boolean firstRun() throws Exception {
                var file = new java.io.File(getClass().getSimpleName() + ".runs");
                try (var out = new java.io.FileOutputStream(file, true)) { out.write(0); }
                return file.length() == 1;
            }
            """;

    private static final String FAILS_ONCE =
            FIRST_RUN + "@Test void a() throws Exception { assert !firstRun() : \"first\"; }";

    private final Path root;
    private final SampleTree tree;

    TestRunTest(@TempDir Path folder) throws IOException {
        root = Files.createDirectory(folder.resolve("source tree"));
        tree = new SampleTree(root);
    }

    private String run(Selection selection, RunOptions options, boolean passes) throws Exception {
        var output = new ByteArrayOutputStream();
        boolean passed =
                TestRun.run(root, selection, options, new PrintStream(output, true, UTF_8));
        assertThat(passed).as(output.toString(UTF_8)).isEqualTo(passes);
        return output.toString(UTF_8);
    }

    private Selection testsOnly() {
        return new Selection(List.of(), Selection.all(tree.modules()).tests());
    }

    private long runsOf(String testClass) throws IOException {
        return Files.size(root.resolve("one/" + testClass + ".runs"));
    }

    /** Runs the entry point as {@code ./mortise test} does, and returns its output. */
    private String launch(String option, int exitCode, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-Derrorprone=off"));
        command.addAll(
                List.of("-Dmortise." + option, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(TestRun.class.getName(), root.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    @Test
    void theDefaultRunAndTheSystemTestsDivideTheTests() throws Exception {
        tree.module("one");
        tree.write(".ci/format", "");
        tree.compiledTest("one", "UnitTest", "@Test void a() {}");
        tree.compiledTest(
                "one",
                "@Tag(\"system\")",
                "ClusterTest",
                """
                @Test void a() {}
                @Nested class Inner { @Test void nested() {} }
                @Test @Tag("deep") void slow() {}
                """);

        assertThat(launch("system=false", 0, "all"))
                .contains("] format", "sample.UnitTest", "1 passed")
                .doesNotContain("ClusterTest");
        assertThat(launch("system=true", 0, "all"))
                .contains("sample.ClusterTest", "2 passed")
                .doesNotContain("] format", "UnitTest");
        assertThat(launch("system=false", 0, "named", "sample")).contains("3 passed");
        assertThat(launch("system=false", 0, "changed", "pom.xml")).contains("3 passed");
        assertThat(launch("deep=true", 0, "all")).contains("4 passed");
        assertThat(launch("system=true", 1, "named", "UnitTest")).contains("omit --system");
    }

    @Test
    void threeClassesThatPassTheirSecondRunAreReportedAsFlaky() throws Exception {
        tree.module("one");
        for (String name : List.of("ATest", "BTest", "CTest")) {
            tree.compiledTest("one", name, FAILS_ONCE);
        }
        tree.compiledTest(
                "one", "GoodTest", FIRST_RUN + "@Test void a() throws Exception { firstRun(); }");

        assertThat(run(testsOnly(), DEFAULT, true).lines())
                .noneMatch(line -> line.startsWith("FAILED"))
                .endsWith(
                        "FLAKY sample.ATest a(): java.lang.AssertionError: first",
                        "FLAKY sample.BTest a(): java.lang.AssertionError: first",
                        "FLAKY sample.CTest a(): java.lang.AssertionError: first",
                        "4 passed, 0 failed, 0 skipped, 3 flaky");
        assertThat(runsOf("ATest")).isEqualTo(2);
        assertThat(runsOf("GoodTest")).isOne();
    }

    @Test
    void fourFailedClassesFailTheRunWithoutASecondRun() throws Exception {
        tree.module("one");
        for (String name : List.of("ATest", "BTest", "CTest", "DTest")) {
            tree.compiledTest("one", name, FAILS_ONCE);
        }

        assertThat(run(testsOnly(), DEFAULT, false)).endsWith("0 passed, 4 failed, 0 skipped\n");
        assertThat(runsOf("ATest")).isOne();
    }

    @Test
    void aClassThatFailsTwiceFailsTheRun() throws Exception {
        tree.module("one");
        tree.compiledTest(
                "one",
                "BadTest",
                FIRST_RUN
                        + """
                        @Test void always() { assert false : "two\\n\\tlines " + (char) 0xD83D; }
                        @Test void later() throws Exception { assert firstRun() : "second"; }
                        """);

        assertThat(run(testsOnly(), DEFAULT, false).lines())
                .endsWith(
                        "",
                        "FAILED sample.BadTest always(): java.lang.AssertionError: two lines ?",
                        "FAILED sample.BadTest later(): java.lang.AssertionError: second",
                        "1 passed, 2 failed, 0 skipped");
        assertThat(runsOf("BadTest")).isEqualTo(2);
    }

    @Test
    void aNoRerunClassFailsTheRunWithoutASecondRun() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "@Tag(\"no-rerun\")", "ModelTest", FAILS_ONCE);
        tree.compiledTest(
                "one",
                "KitTest",
                """
                @Tag("no-rerun") abstract static class Kit { %s }
                @Nested class Engine extends Kit {}
                """
                        .formatted(FAILS_ONCE));

        assertThat(run(testsOnly(), DEFAULT, false)).endsWith("0 passed, 2 failed, 0 skipped\n");
        assertThat(runsOf("ModelTest")).isOne();
        assertThat(runsOf("Engine")).isOne();
    }

    @Test
    void aCrashedJobFailsTheRunWithoutASecondRun() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "ATest", FAILS_ONCE);
        tree.compiledTest(
                "one",
                "CrashTest",
                FIRST_RUN + "@Test void a() throws Exception { if (firstRun()) System.exit(3); }");

        assertThat(run(testsOnly(), DEFAULT, false).lines())
                .endsWith(
                        "FAILED sample.ATest a(): java.lang.AssertionError: first",
                        "FAILED one: exit code 3, in sample.CrashTest",
                        "0 passed, 2 failed, 0 skipped");
        assertThat(runsOf("ATest")).isOne();
        assertThat(runsOf("CrashTest")).isOne();
    }

    @Test
    void aSecondRunThatSkipsTheFailedTestOrCrashesIsNoPass() throws Exception {
        String members =
                FIRST_RUN
                        + """
                        @Test void good() {}
                        @Test void a() throws Exception { assert !firstRun(); %s; }
                        """;
        tree.module("one");
        tree.compiledTest("one", "SkipTest", members.formatted("Assumptions.abort(\"no\")"));
        tree.compiledTest("one", "ExitTest", members.formatted("System.exit(0)"));

        assertThat(run(testsOnly(), DEFAULT, false))
                .contains("FAILED sample.SkipTest a()", "FAILED sample.ExitTest a()")
                .doesNotContain("FLAKY");
    }

    @Test
    void aRepeatedRunCountsTheFailuresOfEachClass() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "ATest", FAILS_ONCE);
        tree.compiledTest(
                "one",
                "CrashTest",
                FIRST_RUN + "@Test void a() throws Exception { if (firstRun()) System.exit(3); }");

        assertThat(launch("repeat=3", 1, "named", "sample").lines())
                .endsWith(
                        "sample.ATest failed in 1 of 3 rounds",
                        "sample.CrashTest failed in 0 of 3 rounds, and has no result in 1");
        assertThat(runsOf("ATest")).isEqualTo(3);
    }

    @Test
    void aShardRunsOnlyItsClasses() throws Exception {
        tree.module("one");
        tree.module("two");
        tree.compiledTest("one", "@Tag(\"system\")", "ShortTest", "@Test void a() {}");
        tree.compiledTest("two", "@Tag(\"system\")", "LongTest", "@Test void a() {}");
        tree.write(TestCosts.FILE, "sample.LongTest\t100\r\n");

        assertThat(launch("shard=1/2", 0, "named", "sample")).contains("LongTest", "1 passed");
        assertThat(launch("shard=2/2", 0, "named", "sample")).contains("ShortTest", "1 passed");
    }

    @Test
    void theSeedReachesTheTestAndIsPrintedWithItsFailure() throws Exception {
        tree.module("one");
        tree.compiledTest(
                "one",
                "RandomTest",
                """
                @Test void a() {
                    System.out.println("To repeat the random choices: " + Long.getLong("mortise.seed"));
                    assert false;
                }
                """);

        assertThat(launch("seed=-7", 1, "named", "sample")).contains("random choices: -7");
    }

    @Test
    void aTestThatHangsIsNamedAndTheThreadsArePrinted() throws Exception {
        tree.module("one");
        tree.write(
                "one/pom.xml",
                """
                <project><properties>
                    <mortise.test.jvm>-Dmortise.test.timeoutSeconds=8</mortise.test.jvm>
                </properties></project>
                """);
        String forever = "new java.util.concurrent.CompletableFuture<>()";
        tree.compiledTest(
                "one",
                "ATest",
                "@Test void waits() throws Exception { %s.get(); }".formatted(forever));
        tree.compiledTest(
                "one",
                "BTest",
                """
                @Test void ignoresInterrupts() {
                    Thread.ofVirtual().name("stuck-virtual").start(%1$s::join);
                    %1$s.join();
                }
                """
                        .formatted(forever));

        assertThat(run(testsOnly(), DEFAULT, false))
                .containsPattern("FAILED sample.ATest waits.* timed out after 8 seconds")
                .containsPattern(
                        "FAILED sample.BTest ignoresInterrupts.* still running after 12 s");
        assertThat(root.resolve("target/test-reports/one.log"))
                .content(UTF_8)
                .containsSubsequence("Reference Handler", "Running sample.BTest", "stuck-virtual");
    }

    @Test
    void aStrictRunHasNoSecondRun() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "ATest", FAILS_ONCE);

        assertThat(launch("strict=true", 1, "named", "ATest")).contains("FAILED sample.ATest a()");
        assertThat(runsOf("ATest")).isOne();
    }

    @Test
    void aFailedStaticCheckFailsTheRunWithoutASecondRun() throws Exception {
        tree.module("one");
        tree.write(".ci/format", "echo >> one/format.runs; exit 1");
        tree.compiledTest("one", "ATest", FAILS_ONCE);

        assertThat(launch("strict=false", 1, "all").lines())
                .endsWith("FAILED format: exit code 1", "1 passed, 1 failed, 0 skipped, 1 flaky");
        assertThat(runsOf("format")).isOne();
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

        assertThat(run(testsOnly(), DEFAULT, true))
                .contains("2 passed, 0 failed, 1 skipped", "1  no such ability")
                .containsPattern("The slowest classes:\n.*\n.* 2  sample.GoodTest");
        assertThat(run(testsOnly(), DEEP, true)).contains("3 passed, 0 failed, 1 skipped");
    }

    @Test
    void aRunInWhichEveryTestIsDeselectedFails() throws Exception {
        tree.module("one");
        tree.compiledTest("one", "SlowTest", "@Test @Tag(\"deep\") void slow() {}");

        assertThat(run(testsOnly(), DEFAULT, false)).contains("add --deep");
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

        assertThat(run(testsOnly(), DEFAULT, false))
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

        assertThat(run(new Selection(tree.modules(), List.of()), DEFAULT, false))
                .containsPattern("New.java.*\\[NullAway]")
                .containsPattern("Check.java.*\\[ReturnValueIgnored]")
                .doesNotContain("Old.java");
    }
}
