// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;

/**
 * All static checks of a bundle: those of {@link BundleInspection}, which run before each start,
 * and those that scan the whole jar, which run once before installation. No class is loaded.
 */
final class BundleVerification {
    private static final List<Map.Entry<String, String>> OPENINGS =
            List.of(
                    Map.entry(
                            "DynamicImport-Package",
                            "it would see classes of whatever else runs here"),
                    Map.entry("Export-Package", "other plugins would see its classes"),
                    Map.entry("Require-Bundle", "it would see classes of another bundle"),
                    Map.entry("Fragment-Host", "it would become a part of another bundle"));

    /**
     * JDK, Netty and annotation packages that may be imported optionally, as in
     * mortise-plugin-parent.
     */
    private static final List<String> OPTIONAL =
            List.of(
                    "io.netty.",
                    "org.jspecify.",
                    "javax.",
                    "org.ietf.",
                    "org.w3c.dom.",
                    "org.xml.sax.",
                    "sun.");

    /** The class file version minus the JDK's feature version. JDK 1.1 had version 45. */
    private static final int FIRST_CLASS_FILE = 44;

    private final BundleInspection inspection;
    private final SystemExports exports;
    private final ClassLoader loader;

    /**
     * Creates the verifier.
     *
     * @param loader loads the class files of the packages that the broker exports
     */
    BundleVerification(BundleInspection inspection, SystemExports exports, ClassLoader loader) {
        this.inspection = inspection;
        this.exports = exports;
        this.loader = loader;
    }

    /** Returns the problems that prevent installation, or an empty list if none were found. */
    List<String> faults(BundleFile file) {
        var faults = new ArrayList<String>();
        examine(file, file.contents(), faults);
        return faults;
    }

    /** Returns the {@link #faults}, and warnings about missing classes and licences. */
    BundleFindings findings(BundleFile file) {
        BundleContents contents = file.contents();
        var faults = new ArrayList<String>();
        BundleScan scan = examine(file, contents, faults);
        var warnings = new ArrayList<String>();
        try {
            if (faults.isEmpty()) {
                warnings.addAll(LinkageCheck.warnings(file, contents, exports, loader));
            }
        } catch (IOException unreadable) {
            throw unreadable(file, unreadable);
        }
        for (String fault : licenceFaults(contents.descriptor(), scan)) {
            warnings.add(contents.descriptor().title() + fault);
        }
        return new BundleFindings(faults, warnings);
    }

    private BundleScan examine(BundleFile file, BundleContents contents, List<String> faults) {
        faults.addAll(inspection.faults(contents));
        addOpenings(contents, faults);
        BundleScan scan = scan(file, ProviderCheck.names(contents));
        checkDirectory(file);
        addScanned(contents, scan, faults);
        var outside = new ProviderCheck.Offered(exports, loader);
        new ProviderCheck(file, contents, scan.wanted(), outside).addFaults(faults);
        return scan;
    }

    private static List<String> licenceFaults(PluginDescriptor descriptor, BundleScan scan) {
        var faults = new ArrayList<String>();
        String own = Licences.expressionFault(descriptor.licence());
        if (own != null) {
            faults.add(": " + PluginDescriptor.PATH + ": " + own);
        }
        if (scan.thirdParty() == null) {
            faults.add(
                    " lacks META-INF/THIRD-PARTY.txt, which lists the licences of its libraries:"
                            + " build it with mortise-plugin-parent");
        } else {
            Licences.libraryFaults(scan.thirdParty(), scan.libraries())
                    .forEach(fault -> faults.add(": " + fault));
        }
        return faults;
    }

    static BundleScan scan(BundleFile file, Set<String> classes) {
        try {
            int newest = Runtime.version().feature() + FIRST_CLASS_FILE;
            return BundleScan.of(file, classes, newest);
        } catch (IOException | IllegalArgumentException unreadable) {
            throw unreadable(file, unreadable);
        }
    }

    private static void checkDirectory(BundleFile file) {
        try {
            file.checkDirectory();
        } catch (IOException | IllegalArgumentException damaged) {
            throw unreadable(file, damaged);
        }
    }

    private static RefusedException unreadable(BundleFile file, Exception cause) {
        return new RefusedException(
                Reason.INVALID_REQUEST,
                "%s is not a readable jar: %s; build or fetch it again"
                        .formatted(file.shortName(), PlainFailure.text(cause)));
    }

    private void addOpenings(BundleContents contents, List<String> faults) {
        String title = contents.descriptor().title();
        Attributes manifest = contents.manifest();
        for (Map.Entry<String, String> opening : OPENINGS) {
            String value = manifest.getValue(opening.getKey());
            if (value != null) {
                faults.add(
                        "%s has %s: %s in its manifest; plugins are closed (%s): drop the header"
                                .formatted(title, opening.getKey(), value, opening.getValue()));
            }
        }
        String imports = manifest.getValue("Import-Package");
        for (ManifestHeader.Clause clause : ManifestHeader.parse(imports == null ? "" : imports)) {
            if ("optional".equals(clause.parameters().get("resolution"))) {
                clause.paths().stream()
                        .filter(name -> !optional(name))
                        .forEach(name -> faults.add(optionalFault(title, name)));
            }
        }
    }

    private boolean optional(String name) {
        return exports.names(name) || OPTIONAL.stream().anyMatch((name + ".")::startsWith);
    }

    private static String optionalFault(String title, String name) {
        return "%s imports %s optionally, which is neither the JDK's nor the broker's: nest the library that holds it in the bundle (lib/), or drop the import"
                .formatted(title, name);
    }

    /**
     * Returns a jar with a part of Netty that the bundle must take from the broker, or null. A
     * bundle may have all of Netty for itself if it serves no listener and imports none of it.
     */
    private @Nullable String conflictingNetty(BundleContents contents, BundleScan scan) {
        PluginKind kind = contents.descriptor().kind();
        boolean shares =
                kind == PluginKind.PROTOCOL
                        || kind == PluginKind.ADMIN
                        || contents.listedIn("Import-Package").stream()
                                .anyMatch(it -> it.startsWith("io.netty."));
        return scan.nettyPackages().entrySet().stream()
                .filter(it -> shares && exports.names(it.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private void addScanned(BundleContents contents, BundleScan scan, List<String> faults) {
        String title = contents.descriptor().title();
        var copies = new TreeMap<>(scan.copies());
        String netty = conflictingNetty(contents, scan);
        if (netty != null) {
            copies.put("Netty", netty);
        }
        copies.forEach(
                (library, jar) ->
                        faults.add(
                                "%s holds %s itself (%s); the broker offers it: leave it out of the bundle (scope provided)"
                                        .formatted(
                                                title, library, jar.isEmpty() ? "unpacked" : jar)));
        if (!scan.tooNew().isEmpty()) {
            var first = scan.tooNew().entrySet().iterator().next();
            faults.add(
                    "%s holds %d classes for a newer JDK than the %d that runs here (%s: class-file version %d, JDK %d): compile it with --release %d, or run the broker on a newer JDK"
                            .formatted(
                                    title,
                                    scan.tooNew().size(),
                                    Runtime.version().feature(),
                                    first.getKey(),
                                    first.getValue(),
                                    first.getValue() - FIRST_CLASS_FILE,
                                    Runtime.version().feature()));
        }
        if (!scan.preview().isEmpty()) {
            faults.add(
                    "%s holds %d classes with preview features (%s), which this broker does not enable: compile it without --enable-preview"
                            .formatted(
                                    title,
                                    scan.preview().size(),
                                    scan.preview().iterator().next()));
        }
    }
}
