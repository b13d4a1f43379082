// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Finds the code of a bundle that would throw a {@link LinkageError} when it is reached, without
 * loading a class.
 *
 * <p>The check starts from the bundle's own classes and service files. It follows the classes whose
 * members they use, and all their supertypes. It does not look into the methods of nested
 * libraries, because most libraries refer to optional ones.
 */
final class LinkageCheck {
    /** The manifest header that lists the packages which a plugin loads from elsewhere. */
    static final String EXTERNAL_PACKAGES = "Mortise-External-Packages";

    private static final String SERVICES = "META-INF/services/";
    private static final int MAX_SERVICE_BYTES = 1 << 20;
    private static final int MAX_PACKAGES = 20;

    private final SystemExports exports;
    private final ClassLoader broker;
    private final String title;
    private final Set<String> imports;
    private final Set<String> classPath;
    private final Set<String> external;

    /** The direct supertypes of each class on the bundle's class path. Names have slashes. */
    private final Map<String, List<String>> parents = new HashMap<>();

    /** The classes that the bundle's own files need, each with the first such file. */
    private final Map<String, String> needed = new TreeMap<>();

    /** The members of the SPI with a type of Netty that the bundle uses, each with a user. */
    private final TreeMap<String, String> spiWithNetty = new TreeMap<>();

    private final Set<String> unlistedJars = new TreeSet<>();

    private LinkageCheck(BundleContents contents, SystemExports exports, ClassLoader broker) {
        this.exports = exports;
        this.broker = broker;
        this.title = contents.descriptor().title();
        this.imports = contents.listedIn("Import-Package");
        this.classPath = contents.listedIn("Bundle-ClassPath");
        this.external = contents.listedIn(EXTERNAL_PACKAGES);
    }

    /**
     * Returns the problems, each with a remedy.
     *
     * @param broker finds the class files of the packages that the broker exports
     */
    static List<String> warnings(
            BundleFile file, BundleContents contents, SystemExports exports, ClassLoader broker)
            throws IOException {
        var check = new LinkageCheck(contents, exports, broker);
        try (var in = new ZipInputStream(file.stream())) {
            check.read(in, true);
        }
        return check.warnings();
    }

    private void read(ZipInputStream in, boolean own) throws IOException {
        for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
            String path = entry.getName();
            if (path.endsWith(".class") && !path.startsWith("META-INF/")) {
                readClass(
                        path.substring(0, path.length() - ".class".length()),
                        in.readAllBytes(),
                        own);
            } else if (own && path.endsWith(".jar") && classPath.contains(path)) {
                try (var nested = new ZipInputStream(new BundleScan.Unclosed(in))) {
                    read(nested, false);
                }
            } else if (own && path.endsWith(".jar") && path.startsWith("lib/")) {
                unlistedJars.add(path);
            } else if (own && path.startsWith(SERVICES)) {
                BundleContents.classNames(in.readNBytes(MAX_SERVICE_BYTES))
                        .forEach(name -> needed.putIfAbsent(name.replace('.', '/'), path));
            }
        }
    }

    private void readClass(String name, byte[] bytes, boolean own) {
        try {
            ClassModel model = ClassFile.of().parse(bytes);
            List<String> supertypes = ClassOutline.parents(model);
            parents.putIfAbsent(
                    name,
                    supertypes.stream().filter(it -> !it.equals("java/lang/Object")).toList());
            if (own) {
                supertypes.forEach(parent -> needed.putIfAbsent(parent, dotted(name)));
                for (PoolEntry entry : model.constantPool()) {
                    if (entry instanceof MemberRefEntry member) {
                        addUse(dotted(name), member);
                    }
                }
            }
        } catch (IllegalArgumentException _) {
            // The JVM cannot load the class either, so it counts as missing.
        }
    }

    private void addUse(String user, MemberRefEntry member) {
        String owner = member.owner().asInternalName();
        if (owner.startsWith("[")) {
            return; // An array's clone().
        }
        needed.putIfAbsent(owner, user);
        if (owner.startsWith("io/mortise/spi/")
                && member.type().stringValue().contains("Lio/netty/")) {
            spiWithNetty.putIfAbsent(dotted(owner) + "." + member.name().stringValue(), user);
        }
    }

    private List<String> warnings() {
        var byPackage = new TreeMap<String, String>();
        var seen = new HashSet<String>();
        needed.forEach((name, user) -> resolve(name, user, seen, byPackage));
        var warnings = new ArrayList<>(byPackage.values().stream().limit(MAX_PACKAGES).toList());
        if (byPackage.size() > MAX_PACKAGES) {
            warnings.add(
                    "%s lacks classes of %d more packages"
                            .formatted(title, byPackage.size() - MAX_PACKAGES));
        }
        if (!spiWithNetty.isEmpty() && parents.containsKey("io/netty/util/ReferenceCounted")) {
            Map.Entry<String, String> use = spiWithNetty.firstEntry();
            warnings.add(
                    "%s has its own Netty, but %s uses %s, which needs the broker's: declare the modules of Netty that the broker offers with scope provided"
                            .formatted(title, use.getValue(), use.getKey()));
        }
        for (String jar : unlistedJars) {
            warnings.add(
                    "%s holds %s, but its classes cannot be loaded: add it to Bundle-ClassPath in the manifest"
                            .formatted(title, jar));
        }
        return warnings;
    }

    /**
     * Adds a warning for the first missing class of each package. Searches as the framework does.
     */
    private void resolve(
            String name, String user, Set<String> seen, Map<String, String> byPackage) {
        String home = ClassOutline.packageOf(name);
        if (!seen.add(name) || isExternal(home)) {
            return;
        }
        boolean imported = imports.contains(home) && exports.names(home);
        boolean offered =
                (imported || exports.isJdkPackage(home))
                        && broker.getResource(name + ".class") != null;
        if (offered) {
            return;
        }
        List<String> supertypes = imported ? null : parents.get(name);
        if (supertypes == null) {
            byPackage.putIfAbsent(
                    home,
                    "%s lacks the class %s, which %s needs: %s"
                            .formatted(title, dotted(name), user, remedy(home, imported)));
        } else {
            supertypes.forEach(parent -> resolve(parent, dotted(name), seen, byPackage));
        }
    }

    private boolean isExternal(String home) {
        return external.stream().anyMatch(it -> home.equals(it) || home.startsWith(it + "."));
    }

    private String remedy(String home, boolean imported) {
        if (imported) {
            return "this broker's version of the package does not have it; build the plugin for"
                    + " this broker";
        }
        if (home.startsWith("java.")
                || home.startsWith("jdk.")
                || home.startsWith("sun.")
                || exports.isJdkPackage(home)) {
            return "the broker's JDK does not export it; run the broker on a JDK that does, or use"
                    + " another class";
        }
        return exports.names(home)
                ? "add its package to Import-Package in the manifest"
                : "add the class or its library (scope compile or runtime)";
    }

    private static String dotted(String name) {
        return name.replace('/', '.');
    }
}
