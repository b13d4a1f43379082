// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.tests.process.ChildProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Installs the operator's objects, and runs its program with the token of its service account. It
 * therefore has exactly the rights that users give it.
 */
final class InstalledOperator implements AutoCloseable {
    private static final Path MODULE = Path.of(System.getProperty("mortise.root"), "operator");
    private static final String VERSION = System.getProperty("mortise.version");
    private static final String OWN = "/api/v1/namespaces/mortise-operator/";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final ApiServer api;
    private final Path directory;
    private final @Nullable String namespace;
    private @Nullable ChildProcess process;

    /** With a namespace, the operator watches only that one and has rights only there. */
    InstalledOperator(ApiServer api, Path directory, @Nullable String namespace) {
        this.api = api;
        this.directory = directory;
        this.namespace = namespace;
    }

    /** Returns the path of the collection to which an object belongs. */
    static String collection(JsonNode object) {
        String version = object.get("apiVersion").asText();
        JsonNode namespace = object.at("/metadata/namespace");
        return (version.equals("v1") ? "/api/" : "/apis/")
                + version
                + (namespace.isMissingNode() ? "" : "/namespaces/" + namespace.asText())
                + "/"
                + object.get("kind").asText().toLowerCase(Locale.ROOT)
                + "s";
    }

    /**
     * Returns a condition of a resource's present generation as "STATUS REASON: MESSAGE", or "".
     */
    static String condition(JsonNode resource, String type) {
        JsonNode generation = resource.at("/metadata/generation");
        return resource.at("/status/conditions")
                .valueStream()
                .filter(
                        it ->
                                it.get("type").asText().equals(type)
                                        && it.get("observedGeneration").equals(generation))
                .filter(_ -> resource.at("/status/observedGeneration").equals(generation))
                .map(
                        it ->
                                "%s %s: %s"
                                        .formatted(
                                                it.get("status").asText(),
                                                it.get("reason").asText(),
                                                it.get("message").asText()))
                .findFirst()
                .orElse("");
    }

    /** Returns the pod that the controller of the members' StatefulSet would create. */
    static ObjectNode memberPod(JsonNode set, int id) {
        String name = set.at("/metadata/name").asText();
        ObjectNode pod = set.at("/spec/template").deepCopy();
        pod.withObjectProperty("metadata")
                .put("name", name + "-" + id)
                .putArray("ownerReferences")
                .addObject()
                .put("apiVersion", "apps/v1")
                .put("kind", "StatefulSet")
                .put("name", name)
                .set("uid", set.at("/metadata/uid"));
        pod.withArray("/spec/volumes").addObject().put("name", "data").putObject("emptyDir");
        return pod;
    }

    void install() throws Exception {
        try (Stream<Path> files = Files.list(MODULE.resolve("src/main/kubernetes"))) {
            for (Path file : files.sorted().toList()) {
                String text = Files.readString(file).replace("@VERSION@", VERSION);
                for (ObjectNode object :
                        Helm.YAML
                                .readerFor(ObjectNode.class)
                                .<ObjectNode>readValues(text)
                                .readAll()) {
                    create(object);
                }
            }
        }
        JsonNode token =
                api.create(OWN + "serviceaccounts/mortise-operator/token", "{\"spec\": {}}");
        api.writeKubeconfig(
                directory.resolve("operator.kubeconfig"), token.at("/status/token").asText());
        for (String plural : List.of("mortiseclusters", "mortiseresources")) {
            await(plural, () -> api.exists("/apis/mortise.io/v1alpha1/" + plural));
        }
    }

    private void create(ObjectNode object) throws IOException, InterruptedException {
        if (namespace != null && object.get("kind").asText().equals("ClusterRoleBinding")) {
            object.put("kind", "RoleBinding")
                    .withObjectProperty("metadata")
                    .put("namespace", namespace);
        }
        // The Deployment is only validated, because the stand-in kubelet runs every pod as a
        // broker.
        boolean deployment = object.get("kind").asText().equals("Deployment");
        api.create(
                collection(object) + "?fieldValidation=Strict" + (deployment ? "&dryRun=All" : ""),
                object.toString());
        if (deployment) {
            // The namespace enforces its Pod Security Standard on pods only.
            ObjectNode pod = object.at("/spec/template").deepCopy();
            pod.withObjectProperty("metadata").put("name", "operator");
            api.create(OWN + "pods?dryRun=All", pod.toString());
        }
    }

    /** Starts the program, and returns when it watches the resources. */
    void start() throws IOException, InterruptedException {
        var builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + directory,
                        "-cp",
                        MODULE
                                + "/target/mortise-operator-"
                                + VERSION
                                + ".jar:"
                                + MODULE
                                + "/target/libraries/*",
                        "io.mortise.operator.Main",
                        "--kubeconfig=" + directory.resolve("operator.kubeconfig"));
        builder.command().addAll(namespace == null ? List.of() : List.of("--namespace", namespace));
        builder.environment().clear(); // It may name a cluster in which the tests run.
        process =
                new ChildProcess(
                        builder, Files.createTempFile(directory, "operator", ".log"), TIMEOUT);
        process.await("The operator watches");
    }

    /** Returns the output since the last start. */
    String output() {
        return requireNonNull(process).output();
    }

    /**
     * Waits for a condition, and fails at once if the operator has exited, lost a thread or lacks a
     * right.
     */
    void await(String what, Callable<Boolean> condition) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!condition.call()) {
            check();
            assertThat(Instant.now())
                    .as(() -> "waiting for " + what + " from " + process)
                    .isBefore(deadline);
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    void check() {
        if (process != null) {
            assertThat(process.process().isAlive()).as(process::toString).isTrue();
            assertThat(process.output()).doesNotContain("is forbidden", "Exception in thread");
        }
    }

    /** Kills the program with SIGKILL. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
