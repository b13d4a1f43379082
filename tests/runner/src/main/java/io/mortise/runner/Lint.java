// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;

import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone and NullAway on the main and test sources of modules, all in one JVM. A warning
 * fails the check. Sources that have not changed since they last passed are not read again.
 * Arguments: the root of the source tree, then the names of the modules.
 */
public final class Lint {
    /** Lists the modules that are older than the NullAway check. */
    static final String NULLAWAY_EXEMPTIONS = "tests/runner/nullaway-exemptions.txt";

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    private Lint() {}

    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        List<String> names = List.of(arguments).subList(1, arguments.length);
        List<String> exempt = Files.readAllLines(root.resolve(NULLAWAY_EXEMPTIONS));
        boolean clean = true;
        for (BuiltModule module : BuiltModule.all(root)) {
            if (names.contains(module.name())) {
                List<String> options = options(module, !exempt.contains(module.name()));
                clean &= check(module, "main", options);
                clean &= check(module, "test", options);
            }
        }
        System.exit(clean ? 0 : 1);
    }

    private static List<String> options(BuiltModule module, boolean nullAway) {
        List<String> plugin = new ArrayList<>(List.of("-Xplugin:ErrorProne"));
        plugin.addAll(module.words("errorprone.args"));
        plugin.add("-Xep:NullAway:" + (nullAway ? "ERROR" : "OFF"));
        plugin.add("-XepOpt:NullAway:OnlyNullMarked=true");
        return List.of(
                "-proc:none",
                "-Xlint:none",
                "-XDcompilePolicy=simple",
                "--should-stop=ifError=FLOW",
                String.join(" ", plugin));
    }

    private static boolean check(BuiltModule module, String sourceSet, List<String> options)
            throws IOException {
        List<Path> sources = module.sources(sourceSet);
        if (sources.isEmpty()) {
            return true;
        }
        Path stamp = module.folder().resolve("target/lint-" + sourceSet + ".checksum");
        String checksum = checksum(module, sources, options);
        if (Files.exists(stamp) && Files.readString(stamp).equals(checksum)) {
            return true;
        }
        List<Diagnostic<? extends JavaFileObject>> findings = analyze(module, sources, options);
        findings.forEach(System.out::println);
        if (findings.isEmpty()) {
            Files.writeString(stamp, checksum);
        }
        return findings.isEmpty();
    }

    private static List<Diagnostic<? extends JavaFileObject>> analyze(
            BuiltModule module, List<Path> sources, List<String> options) throws IOException {
        var diagnostics = new DiagnosticCollector<JavaFileObject>();
        try (StandardJavaFileManager files =
                COMPILER.getStandardFileManager(diagnostics, Locale.ROOT, UTF_8)) {
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, module.classPath());
            files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
            // With an empty processor path, javac loads Error Prone once, from this JVM's class
            // path.
            files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
            var units = files.getJavaFileObjectsFromPaths(sources);
            ((JavacTask) COMPILER.getTask(null, files, diagnostics, options, null, units))
                    .analyze();
        }
        return diagnostics.getDiagnostics().stream()
                .filter(it -> it.getKind() != Diagnostic.Kind.NOTE)
                .toList();
    }

    private static String checksum(BuiltModule module, List<Path> sources, List<String> options)
            throws IOException {
        var checksum = new CRC32C();
        checksum.update((options + System.getProperty("java.class.path")).getBytes(UTF_8));
        checksum.update(module.dependencies().toString().getBytes(UTF_8));
        for (Path source : sources) {
            checksum.update(Files.readAllBytes(source));
        }
        return Long.toHexString(checksum.getValue());
    }
}
