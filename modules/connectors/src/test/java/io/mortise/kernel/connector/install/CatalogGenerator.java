// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.connector.install.Catalog.Entry;
import io.mortise.kernel.connector.install.Catalog.Jar;
import io.mortise.kernel.connector.install.Catalog.Licence;
import io.mortise.kernel.connector.install.Catalog.Resolution;

import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;

/**
 * Generates {@code catalog-lock.json} for {@code .ci/catalog}, which runs Maven between the two
 * steps. The step {@code projects} writes a Maven project for each entry, and the step {@code lock}
 * reads the dependencies that Maven has listed for them.
 */
final class CatalogGenerator {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final XPath XPATH = XPathFactory.newInstance().newXPath();

    /** The libraries that connector-kafka-connect shares with all its connectors. */
    private static final List<String> PROVIDED =
            List.of("org.apache.kafka:*", "org.slf4j:slf4j-api");

    /** A line of {@code dependency:list}: group, artifact, type, classifier, version and file. */
    private static final Pattern DEPENDENCY =
            Pattern.compile(
                    " +([^:]+):([^:]+):([^:]+):(?:([^:]+):)?([^:]+):(?:compile|runtime):(.+?)"
                            + "(?: \\(optional\\))?(?: -- module .*)?");

    private CatalogGenerator() {}

    /** Takes the step, the folder of the catalogue, and a folder for the projects. */
    static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[1]);
        Path work = Path.of(arguments[2]);
        List<Entry> entries =
                JSON.readValue(folder.resolve("catalog.json").toFile(), Catalog.Entries.class)
                        .entries();
        if (arguments[0].equals("projects")) {
            writeProjects(entries, work);
        } else {
            writeLock(entries, work, folder.resolve("catalog-lock.json"));
        }
    }

    private static void writeProjects(List<Entry> entries, Path work) throws IOException {
        var modules = new StringBuilder();
        for (Entry entry : entries) {
            modules.append(element("module", entry.name()));
            String exclusions =
                    Stream.concat(PROVIDED.stream(), entry.exclusions().stream())
                            .map(it -> element("exclusion", coordinates(it)))
                            .collect(Collectors.joining("", "<exclusions>", "</exclusions>"));
            String dependencies =
                    entry.artifacts().stream()
                            .map(it -> element("dependency", coordinates(it) + exclusions))
                            .collect(Collectors.joining());
            writeProject(
                    work.resolve(entry.name()),
                    entry.name(),
                    element("dependencies", dependencies));
        }
        writeProject(work, "all", element("modules", modules.toString()));
    }

    private static void writeProject(Path folder, String name, String content) throws IOException {
        Files.writeString(
                Files.createDirectories(folder).resolve("pom.xml"),
                element(
                        "project",
                        element("modelVersion", "4.0.0")
                                + coordinates("io.mortise.catalog:" + name + ":1")
                                + element("packaging", "pom")
                                + content));
    }

    private static String coordinates(String text) {
        List<String> names = List.of("groupId", "artifactId", "version", "classifier");
        String[] parts = text.split(":", -1);
        var xml = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            xml.append(element(names.get(i), parts[i]));
        }
        return xml.toString();
    }

    private static String element(String name, String content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private static void writeLock(List<Entry> entries, Path work, Path lock) throws Exception {
        Map<String, Resolution> resolutions = new TreeMap<>();
        Map<String, Jar> jars = new TreeMap<>();
        for (Entry entry : entries) {
            List<String> resolved = new ArrayList<>();
            for (String line : Files.readAllLines(work.resolve(entry.name()).resolve("jars.txt"))) {
                Matcher match = DEPENDENCY.matcher(line);
                if (match.matches() && match.group(6).endsWith(".jar")) {
                    String id =
                            String.join(":", match.group(1), match.group(2), match.group(5))
                                    + (match.group(4) == null ? "" : ":" + match.group(4));
                    resolved.add(id);
                    if (!jars.containsKey(id)) {
                        jars.put(id, describe(id, Path.of(match.group(6))));
                    }
                } else if (line.contains(".jar")) {
                    throw new IOException("cannot parse " + line);
                }
            }
            resolutions.put(
                    entry.name(), new Resolution(entry.artifacts(), entry.exclusions(), resolved));
        }
        Files.writeString(
                lock,
                "{\n\"entries\": {\n"
                        + lines(resolutions)
                        + "\n},\n\"jars\": {\n"
                        + lines(jars)
                        + "\n}\n}\n");
    }

    /** Writes one member a line, so that a diff shows which jars have changed. */
    private static String lines(Map<String, ?> members) {
        return members.entrySet().stream()
                .map(it -> "  \"" + it.getKey() + "\": " + JSON.valueToTree(it.getValue()))
                .collect(Collectors.joining(",\n"));
    }

    private static Jar describe(String id, Path file) throws Exception {
        String[] parts = id.split(":", -1);
        String path = folder(parts[0], parts[1], parts[2]) + file.getFileName();
        String absolute = file.toString();
        Path repository = Path.of(absolute.substring(0, absolute.length() - path.length()));
        byte[] bytes = Files.readAllBytes(file);
        return new Jar(
                path,
                bytes.length,
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)),
                licences(repository, parts[0], parts[1], parts[2]));
    }

    private static String folder(String group, String artifact, String version) {
        return group.replace('.', '/') + "/" + artifact + "/" + version + "/";
    }

    /** Returns the licences of a POM, or else those of its nearest ancestor that has any. */
    private static List<Licence> licences(
            Path repository, String group, String artifact, String version) throws Exception {
        Path file =
                repository.resolve(
                        folder(group, artifact, version) + artifact + "-" + version + ".pom");
        Document pom =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
        var declared =
                (NodeList) XPATH.evaluate("/project/licenses/license", pom, XPathConstants.NODESET);
        List<Licence> licences = new ArrayList<>();
        for (int i = 0; i < declared.getLength(); i++) {
            licences.add(
                    new Licence(text("name", declared.item(i)), text("url", declared.item(i))));
        }
        if (!licences.isEmpty()) {
            return licences;
        }
        String parent = text("/project/parent/artifactId", pom);
        return parent.isEmpty()
                ? List.of(new Licence("not declared in its POM", ""))
                : licences(
                        repository,
                        text("/project/parent/groupId", pom),
                        parent,
                        text("/project/parent/version", pom));
    }

    private static String text(String path, Object node) throws Exception {
        return XPATH.evaluate("normalize-space(" + path + ")", node);
    }
}
