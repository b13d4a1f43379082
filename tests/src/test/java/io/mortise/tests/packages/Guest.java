// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A root folder that runs as a container does: with processes, mounts and a network of its own, so
 * that the usual ports are free and nothing reaches this machine. Needs root.
 */
final class Guest implements AutoCloseable {
    /** An address of the guest that is not loopback; from the range for documentation. */
    static final String ADDRESS = "192.0.2.1";

    static final String ROOT = "0:0";
    static final String NOBODY = "65534:65534";

    private static @Nullable Path debian;

    private final Path root;
    private final List<String> environment;
    private final Command first;

    /**
     * Starts the process with the id 1.
     *
     * @param user as UID:GID
     * @param environment as NAME=VALUE; the guest has no other
     */
    Guest(Path root, String user, String directory, List<String> environment, List<String> command)
            throws Exception {
        this.root = root;
        this.environment = environment;
        Command.shell(
                "cd \"$1\"; cp -an /dev/{null,zero,random,urandom} dev/;"
                        + " ln -sfn /proc/self/fd dev/fd",
                root);
        List<String> words = words("unshare --net --mount --pid --fork --kill-child sh -ec");
        words.add(
                "ip link set lo up; ip address add %s dev lo; mount -t proc proc \"$0/proc\";"
                                .formatted(ADDRESS)
                        + " echo booted; exec \"$@\"");
        words.addAll(List.of(root.toString(), "unshare", "--root", root.toString()));
        words.addAll(List.of("--wd", directory));
        words.addAll(as(user));
        words.addAll(command);
        this.first = new Command(words);
        first.await("booted");
    }

    static void assumeRoot() throws Exception {
        assumeTrue(Command.shell("id -u").strip().equals("0"), "a chroot needs root");
    }

    /** A small Debian without Java, in which nothing runs. */
    static synchronized Guest debian() throws Exception {
        assumeRoot();
        if (debian == null) {
            Path made = Packages.scratch().resolve("debian");
            Command.shell(
                    "\"$1\" \"$2\" adduser apt base-files base-passwd bash coreutils dash diffutils"
                        + " findutils grep gzip init-system-helpers libc-bin perl-base sed"
                        + " util-linux; echo force-unsafe-io > \"$2/etc/dpkg/dpkg.cfg.d/tests\"",
                    Packages.ROOT.resolve("distribution/packages/debian-root"),
                    made);
            debian = made;
        }
        Path root = Files.createTempDirectory(Packages.scratch(), "guest").resolve("root");
        Command.shell("cp -a \"$1\" \"$2\"", debian, root);
        List<String> idle = List.of("sh", "-c", "echo idle; exec sleep infinity");
        var guest = new Guest(root, ROOT, "/tmp", List.of("PATH=/usr/sbin:/usr/bin"), idle);
        guest.first.await("idle");
        return guest;
    }

    private static List<String> words(String line) {
        return new ArrayList<>(List.of(line.split(" ")));
    }

    private List<String> as(String user) {
        String[] ids = user.split(":");
        List<String> words = words("--setuid %s --setgid %s env -i".formatted(ids[0], ids[1]));
        words.addAll(environment);
        return words;
    }

    /** The process with the id 1. */
    Command first() {
        return first;
    }

    /** A path of the guest as this machine sees it. */
    Path file(String path) {
        return root.resolve(path.substring(1));
    }

    /** Puts a file where the guest's commands run. */
    void receive(Path file) throws Exception {
        Command.shell("cp -l \"$1\" \"$2\" || cp \"$1\" \"$2\"", file, file("/tmp"));
    }

    /** Starts a line of bash in the guest. */
    Command start(String user, String line) throws Exception {
        List<String> words =
                words("nsenter --net --mount --pid --root --wd --target " + first.inner().pid());
        words.addAll(as(user));
        words.addAll(List.of("bash", "-ec", line));
        return new Command(words);
    }

    /** Runs a line as the guest's root, which must succeed; what it printed. */
    String run(String line) throws Exception {
        return start(ROOT, line).succeeds();
    }

    /** Starts a client of this machine in the guest's network. */
    Command client(String line) throws Exception {
        List<String> words = words("nsenter --net --target " + first.inner().pid() + " bash -ec");
        words.add(line);
        return new Command(words);
    }

    /** Follows the link in {@code printed} as a browser does; the messages of a topic. */
    String messagesInConsole(String printed, String topic) throws Exception {
        Matcher link = Pattern.compile("(http://\\S+/)#token=([\\w-]+)").matcher(printed);
        assertThat(link.find()).as("a link in: %s", printed).isTrue();
        return messagesInConsole(
                link.group(1), "{\"token\": \"%s\"}".formatted(link.group(2)), topic);
    }

    /** Asks what a browser asks that opens the console, logs in and shows a topic. */
    String messagesInConsole(String url, String credentials, String topic) throws Exception {
        String curl = "curl -sS --noproxy '*' --fail-with-body " + url;
        assertThat(client(curl + " --compressed").succeeds()).containsIgnoringCase("<html");
        String login = "api/v1/login --json '%s'".formatted(credentials);
        JsonNode session = new ObjectMapper().readTree(client(curl + login).succeeds());
        return client(
                        curl
                                + "api/v1/messages?topic=%s -H 'Authorization: Bearer %s'"
                                        .formatted(topic, session.path("session").asText()))
                .succeeds();
    }

    /** The JVM has mapped the package's cache, which it does not if it refuses it. */
    static void assertUsesShippedCache(Command broker, String home) throws Exception {
        Path maps = Path.of("/proc", Long.toString(broker.inner().pid()), "maps");
        assertThat(Files.readAllLines(maps))
                .anyMatch(line -> line.matches(".*" + Pattern.quote(home) + "/lib/cache/.*\\.aot"));
    }

    /** Sends SIGTERM, as systemd and container engines do. */
    static void assertStopsCleanly(Command broker) throws Exception {
        broker.inner().destroy();
        assertThat(broker.succeeds()).contains("Stopped").doesNotContain("SEVERE");
    }

    /** Ends every process of the guest. */
    @Override
    public void close() {
        first.kill();
    }
}
