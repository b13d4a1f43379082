// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import static java.util.stream.Collectors.joining;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.Manifest;

/**
 * The packages that the system bundle exports to plugins: the JDK's, and those of the SPI, slf4j
 * and Netty from the kernel's class path, with the versions in their jars' manifests. The list is
 * generated at startup, because an outdated hard-coded version would keep bundles from resolving.
 */
public final class SystemExports {
    /** One class from each exported jar, used to locate it. A missing jar is skipped. */
    private static final List<String> ANCHORS =
            List.of(
                    "io/mortise/spi/Refusal",
                    "org/slf4j/Logger",
                    "io/netty/util/ReferenceCounted",
                    "io/netty/buffer/ByteBuf",
                    "io/netty/channel/Channel",
                    "io/netty/resolver/AddressResolver",
                    "io/netty/handler/ssl/SslHandler",
                    "io/netty/handler/codec/ByteToMessageDecoder",
                    "io/netty/handler/codec/compression/JdkZlibEncoder",
                    "io/netty/handler/codec/http/HttpRequest",
                    "io/netty/handler/codec/http2/Http2Connection",
                    "io/netty/channel/unix/Socket",
                    "io/netty/channel/epoll/Epoll");

    private final Map<String, Version> offered;
    private final Set<String> platform = bootLayerPackages(_ -> true);

    /** Excludes the modules of an application that embeds the broker. */
    private final Set<String> jdk =
            bootLayerPackages(module -> module.startsWith("java.") || module.startsWith("jdk."));

    private SystemExports(Map<String, Version> offered) {
        this.offered = offered;
    }

    /**
     * Reads the exports from the manifests of the jars in which {@code loader} finds the anchors.
     */
    public static SystemExports of(ClassLoader loader) {
        var offered = new TreeMap<String, Version>();
        var seen = new HashSet<String>();
        for (String anchor : ANCHORS) {
            String file = anchor + ".class";
            URL url = loader.getResource(file);
            if (url != null) {
                String text = url.toString();
                String root = text.substring(0, text.length() - file.length());
                if (seen.add(root)) {
                    addExports(root, offered);
                }
            }
        }
        return new SystemExports(offered);
    }

    /** Returns the value for {@code org.osgi.framework.system.packages.extra}. */
    public String header() {
        return offered.entrySet().stream()
                .map(it -> it.getKey() + ";version=\"" + it.getValue() + '"')
                .collect(joining(","));
    }

    /**
     * Returns the value for {@code org.osgi.framework.bootdelegation}: the packages of the JDK,
     * which a plugin may use without importing them. The framework always delegates {@code java.*}.
     */
    String bootDelegation() {
        return jdk.stream().filter(name -> !name.startsWith("java.")).collect(joining(","));
    }

    /** Returns true if the JDK that runs the broker exports the package. */
    boolean isJdkPackage(String name) {
        return jdk.contains(name);
    }

    /** Returns the exported version of a package, or null. */
    @Nullable Version version(String name) {
        return offered.get(name);
    }

    /** Returns true if an import of the package with this version range can be satisfied. */
    boolean offers(String name, VersionRange range) {
        Version version = offered.get(name);
        if (version == null) {
            return platform.contains(name) && range.includes(Version.emptyVersion);
        }
        return range.includes(version);
    }

    /** Returns true if the package is exported in any version. */
    boolean names(String name) {
        return name.startsWith("java.") || offered.containsKey(name) || platform.contains(name);
    }

    private static void addExports(String root, Map<String, Version> offered) {
        Map<String, Version> exports = manifestExports(root);
        if (exports.isEmpty() && root.startsWith("file:")) {
            exports = AnnotatedPackages.below(URI.create(root));
        }
        exports.forEach((name, version) -> offered.merge(name, version, SystemExports::later));
    }

    private static Map<String, Version> manifestExports(String root) {
        var exports = new LinkedHashMap<String, Version>();
        try (InputStream in = URI.create(root + "META-INF/MANIFEST.MF").toURL().openStream()) {
            String header = new Manifest(in).getMainAttributes().getValue("Export-Package");
            for (ManifestHeader.Clause clause :
                    ManifestHeader.parse(header == null ? "" : header)) {
                var version =
                        Version.parseVersion(clause.parameters().getOrDefault("version", "0"));
                clause.paths().forEach(name -> exports.merge(name, version, SystemExports::later));
            }
        } catch (IOException noManifest) {
            return exports;
        }
        return exports;
    }

    private static Version later(Version one, Version other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static Set<String> bootLayerPackages(Predicate<String> moduleNames) {
        var packages = new HashSet<String>();
        for (Module module : ModuleLayer.boot().modules()) {
            if (module.getDescriptor() != null && moduleNames.test(module.getName())) {
                module.getDescriptor().exports().stream()
                        .filter(export -> !export.isQualified())
                        .forEach(export -> packages.add(export.source()));
            }
        }
        return packages;
    }
}
